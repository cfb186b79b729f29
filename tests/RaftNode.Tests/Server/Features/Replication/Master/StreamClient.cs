using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace RaftNode.Tests.Server.Features.Replication.Master;

/// <summary>A fake replica that reads the replication stream on demand and doesn't execute any commands.</summary>
internal sealed class StreamClient(int port) : IDisposable
{
    private readonly TcpClient _client = new("127.0.0.1", port) { NoDelay = true, ReceiveTimeout = 60_000 };

    public string Id { get; private set; } = "";

    /// <summary>Gets the replication offset at the end of the last command that was read.</summary>
    public long Offset { get; private set; }

    public void Send(string line) => _client.GetStream().Write(Encoding.ASCII.GetBytes(line + "\r\n"));

    public string Execute(string line)
    {
        Send(line);
        return ReadLine();
    }

    /// <summary>Requests a full resynchronization and returns the snapshot.</summary>
    public string Synchronize()
    {
        var reply = Execute("PSYNC ? -1").Split(' ');
        Assert.Equal("+FULLRESYNC", reply[0]);
        var snapshot = ReadSnapshot();
        (Id, Offset) = (reply[1], long.Parse(reply[2], CultureInfo.InvariantCulture));
        return snapshot;
    }

    public string ReadSnapshot() => Read(ReadLength());

    /// <summary>Reads the specified number of commands from the replication stream.</summary>
    public string[] Next(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    public string Next() => string.Join(' ', Enumerable.Range(0, ReadLength()).Select(_ => Read(ReadLength() + 2)[..^2]));

    /// <summary>Reads all remaining data until the master closes the connection.</summary>
    public string ReadToEnd() => new StreamReader(_client.GetStream(), Encoding.Latin1).ReadToEnd();

    public void Dispose() => _client.Dispose();

    private int ReadLength() => int.Parse(ReadLine()[1..], CultureInfo.InvariantCulture);

    private string ReadLine()
    {
        var line = "";
        while (!line.EndsWith("\r\n", StringComparison.Ordinal))
        {
            line += Read(1);
        }

        return line.Trim();
    }

    private string Read(int count)
    {
        var bytes = new byte[count];
        _client.GetStream().ReadExactly(bytes);
        Offset += count;
        return Encoding.Latin1.GetString(bytes);
    }
}
