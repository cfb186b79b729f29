using System.Net;
using System.Net.Sockets;
using System.Text;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

/// <summary>A fake master that sends the data a test specifies, together with a RaftNode server that replicates from it.</summary>
internal sealed class ScriptedMaster : IDisposable
{
    public const string Id = "0123456789012345678901234567890123456789";

    /// <summary>The RDB encoding of the key <c>old</c> with the string value <c>1</c>.</summary>
    public const string OldKey = "\0\u0003old\u00011";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private StreamReader? _link;

    public ScriptedMaster(params string[] replicaSettings)
    {
        _listener.Start();
        Server = new InProcessServer(Logs.CreateLogger("replica"), [Follow, "enable-debug-command yes", .. replicaSettings]);
        Replica = Server.Connect();
    }

    public RecordedLogs Logs { get; } = new();

    public InProcessServer Server { get; }

    public TestConnection Replica { get; }

    public string Follow => $"replicaof 127.0.0.1 {((IPEndPoint)_listener.LocalEndpoint).Port}";

    /// <summary>Gets the number of replication stream bytes that <see cref="ApplyAsync"/> has sent.</summary>
    public long Offset { get; private set; }

    public static string Encode(params string[] lines) => string.Concat(lines.Select(line => line.Split(' '))
        .Select(words => $"*{words.Length}\r\n" + string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))));

    public static string FullSync(string entries) =>
        $"\n+FULLRESYNC {Id} 0\r\n\n${entries.Length + 18}\r\nREDIS0010{entries}\u00ff\0\0\0\0\0\0\0\0";

    public static async Task<ScriptedMaster> StartAsync(params string[] replicaSettings)
    {
        var master = new ScriptedMaster(replicaSettings);
        await master.AcceptAsync();
        master.Send(FullSync(OldKey));
        await master.Replica.WaitForInfoAsync("master_link_status", "up");
        return master;
    }

    /// <summary>
    /// Closes the current replication link, accepts the next connection, completes the handshake, and returns the replica's PSYNC command.
    /// </summary>
    public async Task<string> AcceptAsync()
    {
        _link?.Dispose();
        var socket = await _listener.AcceptSocketAsync().WaitAsync(Eventually.DefaultDeadline);
        (socket.ReceiveTimeout, socket.NoDelay) = ((int)Eventually.DefaultDeadline.TotalMilliseconds, true);
        _link = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1);
        var request = Read();
        for (; !request.StartsWith("PSYNC", StringComparison.Ordinal); request = Read())
        {
            Send("+OK\r\n");
        }

        return request;
    }

    public void Send(string bytes) => _link!.BaseStream.Write(Encoding.Latin1.GetBytes(bytes));

    /// <summary>Sends commands and waits until the replica has acknowledged them.</summary>
    public Task ApplyAsync(params string[] lines)
    {
        var bytes = Encode([.. lines, "REPLCONF GETACK *"]);
        Offset += bytes.Length;
        Send(bytes);
        return Eventually.Is(() => Read().Split(" FACK ")[0] == $"REPLCONF ACK {Offset}");
    }

    public void Dispose()
    {
        Replica.Dispose();
        Server.Dispose();
        _link?.Dispose();
        _listener.Dispose();
        Logs.Dispose();
        Assert.Null(Server.Failure);
    }

    private string Read() => (_link!.ReadLine() ?? throw new IOException(Replica.InfoField("master_link_error"))) switch
    {
        ['*', .. var count] => string.Join(' ', Enumerable.Range(0, int.Parse(count)).Select(_ => Read())),
        ['$', ..] => _link.ReadLine()!,
        _ => Read(),
    };
}
