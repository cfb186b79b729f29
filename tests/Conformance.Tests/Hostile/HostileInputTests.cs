using System.Globalization;
using System.Net.Sockets;
using System.Text;
using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests.Hostile;

/// <summary>
/// Tests malformed and extreme input. RaftNode must reply like redis-server, keep serving, and not allocate memory for data that never
/// arrives.
/// </summary>
public sealed class HostileInputTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    /// <summary>The memory growth, in bytes, that is tolerated during a test as normal runtime overhead.</summary>
    private const long Slack = 100 * 1024 * 1024;

    /// <summary>The commands to skip because they are valid without arguments and their effects or replies can't be compared.</summary>
    private static readonly string[] WithoutArguments =
    [
        "bgrewriteaof", "bgsave", "command", "dbsize", "hello", "info", "lastsave", "lolwut", "monitor", "quit", "randomkey", "reset",
        "role", "save", "shutdown", "sync", "time",
    ];

    public static TheoryData<string> Malformed { get; } = new(
        "*-1|PING|",
        "*0|PING|",
        "*1048577|",
        "*2147483648|",
        "*99999999999999999999|",
        "*abc|",
        "*|",
        "*1|$-1|",
        "*1|$-5|",
        "*1|$536870913|",
        "*1|$99999999999999999999|",
        "*1|$abc|",
        "*1|:1|",
        "*1|*1|$4|PING|",
        "*1|+PING|",
        "*2|$4|PING|x|",
        "GET \"unbalanced|",
        "GET 'unbalanced|",
        "GET \"a\"b|",
        "$4|PING|",
        "||||PING|");

    [Theory]
    [MemberData(nameof(Malformed))]
    public async Task A_malformed_frame_gets_the_same_reply_as_in_Redis(string bytes) =>
        Assert.Equal(
            await GetResponseAsync(servers.Redis, Notation.Parse(bytes)), await GetResponseAsync(servers.RaftNode, Notation.Parse(bytes)));

    [Fact]
    public async Task An_unterminated_line_is_rejected_when_it_exceeds_the_limit()
    {
        var bytes = Enumerable.Repeat((byte)'a', 70_000).ToArray();
        await using var redis = await RawConnection.OpenAsync(servers.Redis, RespVersion.Resp2);
        await using var raftNode = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);

        Assert.Equal(Notation.Format(await redis.ExecuteAsync(bytes)), Notation.Format(await raftNode.ExecuteAsync(bytes)));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Every_command_rejects_too_few_arguments_like_Redis()
    {
        await using var redis = await RawConnection.OpenAsync(servers.Redis, RespVersion.Resp2);
        await using var raftNode = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);
        foreach (var server in (RawConnection[])[redis, raftNode])
        {
            // Remove keys left by other tests so that both servers return the same DBSIZE.
            await server.ExecuteAsync("FLUSHALL\r\n"u8.ToArray());
        }

        var names = Notation.Format(await raftNode.ExecuteAsync("COMMAND LIST\r\n"u8.ToArray())).Split('|').Where(line =>
            line.Length > 0 && line[0] is not ('*' or '$')).ToList();
        Assert.True(names.Count > 150, $"COMMAND LIST returned only {names.Count} commands.");
        var known = (await CommandDefinition.ReadAsync(servers.Redis)).Keys.Select(name => name.Split('|')[0]);
        var differences = new List<string>();
        foreach (var name in names.Intersect(known).Except(WithoutArguments))
        {
            var request = Encoding.ASCII.GetBytes($"{name}\r\n");
            var (expected, actual) =
                (Notation.Format(await redis.ExecuteAsync(request)), Notation.Format(await raftNode.ExecuteAsync(request)));
            if (expected != actual)
            {
                differences.Add($"{name}: expected {expected}, actual {actual}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public async Task Declared_lengths_do_not_allocate_memory_before_the_data_arrives()
    {
        var before = ResidentBytes();
        var clients = new List<TcpClient>();
        for (var i = 0; i < 100; i++)
        {
            var client = new TcpClient();
            clients.Add(client);
            await client.ConnectAsync(servers.RaftNode.Host, servers.RaftNode.Port);
            await client.GetStream().WriteAsync("*1048576\r\n$536870912\r\nabc"u8.ToArray());
        }

        await AssertServesAsync();
        Assert.InRange(ResidentBytes() - before, long.MinValue, Slack);
        clients.ForEach(client => client.Dispose());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Corrupted_requests_do_not_crash_the_server(int seed)
    {
        var random = new System.Random(seed);
        var valid = new Random.RandomCommands(seed);
        var before = ResidentBytes();
        for (var i = 0; i < 300; i++)
        {
            // Corrupt a few bytes of valid requests and sometimes truncate them, so that most of the input still looks like RESP.
            var bytes = Enumerable.Range(0, 5).SelectMany(_ => valid.Next().Request()).ToArray();
            for (var changes = random.Next(1, 6); changes > 0; changes--)
            {
                bytes[random.Next(bytes.Length)] = (byte)(random.Next(3) == 0 ? random.Next(256) : "*$\r\n0129-"[random.Next(9)]);
            }

            await SendAndHangUpAsync(bytes.AsMemory(0, random.Next(4) == 0 ? random.Next(bytes.Length) : bytes.Length));
        }

        await AssertServesAsync();
        Assert.InRange(ResidentBytes() - before, long.MinValue, Slack);
    }

    [Fact]
    public async Task A_request_sent_one_byte_at_a_time_is_served()
    {
        var clients = new List<RawConnection>();
        for (var i = 0; i < 50; i++)
        {
            clients.Add(await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2));
        }

        foreach (var part in "*2\r\n$4\r\nECHO\r\n$5\r\nhello\r"u8.ToArray())
        {
            foreach (var client in clients)
            {
                await client.SendAsync([part]);
            }
        }

        foreach (var client in clients)
        {
            Assert.Equal("$5|hello|", Notation.Format(await client.ExecuteAsync("\n"u8.ToArray())));
            await client.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_half_closed_connection_still_receives_its_replies()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(servers.RaftNode.Host, servers.RaftNode.Port);
        await using var stream = client.GetStream();
        await stream.WriteAsync("PING\r\nECHO a\r\n"u8.ToArray());
        client.Client.Shutdown(SocketShutdown.Send);

        var reply = new byte[64];
        var count = await stream.ReadAtLeastAsync(reply, reply.Length, throwOnEndOfStream: false);

        Assert.Equal("+PONG|$1|a|", Notation.Format(reply.AsSpan(0, count)));
    }

    [Fact]
    public async Task No_increment_is_lost_with_a_thousand_clients()
    {
        const int Clients = 1000;
        const int Increments = 20;
        await using var reader = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);
        await reader.ExecuteAsync("DEL counter\r\n"u8.ToArray());
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            await using var client = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);
            for (var i = 0; i < Increments; i++)
            {
                await client.ExecuteAsync("INCR counter\r\n"u8.ToArray());
            }
        }));

        Assert.Equal("$5|20000|", Notation.Format(await reader.ExecuteAsync("GET counter\r\n"u8.ToArray())));
    }

    /// <summary>
    /// Sends bytes followed by an <c>ECHO</c>, and returns everything the server replies until it closes the connection or waits for more
    /// input.
    /// </summary>
    private static async Task<string> GetResponseAsync(RedisEndpoint endpoint, byte[] bytes)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(endpoint.Host, endpoint.Port);
        await client.GetStream().WriteAsync((byte[])[.. bytes, .. "\r\nECHO the-end\r\n"u8]);
        await WaitForEventLoopAsync(endpoint);

        // All replies have arrived by now. If there is nothing left to read, the server is waiting for more input.
        var response = new List<byte>();
        var buffer = new byte[4096];
        while (client.Client.Poll(TimeSpan.Zero, SelectMode.SelectRead))
        {
            var count = Read(client.Client, buffer);
            if (count == 0)
            {
                return Notation.Format([.. response]) + " (connection closed)";
            }

            response.AddRange(buffer.AsSpan(0, count));
        }

        var text = Notation.Format([.. response]);
        return text.Contains("the-end|", StringComparison.Ordinal) ? text : text + " (waiting for more input)";
    }

    /// <summary>
    /// Waits for two event loop iterations, which guarantees that the server has read and replied to all earlier requests.
    /// </summary>
    private static async Task WaitForEventLoopAsync(RedisEndpoint endpoint)
    {
        await using var other = await RawConnection.OpenAsync(endpoint, RespVersion.Resp2);
        for (var i = 0; i < 2; i++)
        {
            await other.ExecuteAsync("PING\r\n"u8.ToArray());
        }
    }

    private static int Read(Socket socket, byte[] buffer)
    {
        try
        {
            return socket.Receive(buffer);
        }
        catch (SocketException)
        {
            // The server reset the connection by closing it with unread data.
            return 0;
        }
    }

    private async Task SendAndHangUpAsync(ReadOnlyMemory<byte> bytes)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(servers.RaftNode.Host, servers.RaftNode.Port);
        try
        {
            await client.GetStream().WriteAsync(bytes);
        }
        catch (IOException)
        {
            // The server closed the connection first.
        }
    }

    private async Task AssertServesAsync()
    {
        await using var client = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);
        Assert.Equal("+PONG|", Notation.Format(await client.ExecuteAsync("PING\r\n"u8.ToArray())));
    }

    private long ResidentBytes()
    {
        var line = File.ReadLines($"/proc/{servers.RaftNodeProcessId}/status")
            .First(text => text.StartsWith("VmRSS:", StringComparison.Ordinal));
        return 1024 * long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
    }
}
