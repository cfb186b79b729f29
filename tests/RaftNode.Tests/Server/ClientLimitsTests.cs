using RaftNode.Store.Keys;
using TestServers;

namespace RaftNode.Tests.Server;

/// <summary>Tests the per-client resource limits, which keep a misbehaving client from affecting other clients.</summary>
public sealed class ClientLimitsTests
{
    private const int Megabyte = 1 << 20;

    [Fact]
    public async Task Clients_beyond_maxclients_are_rejected_and_existing_clients_are_served()
    {
        await using var server = await InProcess.StartAsync("--maxclients", "2");
        await using var first = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await first.ExecuteAsync("PING"));
        await using var second = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await second.ExecuteAsync("PING"));

        await using var third = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(["-ERR max number of clients reached"], await third.ReadAllLinesAsync());
        Assert.Equal("+PONG", await first.ExecuteAsync("PING"));
    }

    [Fact]
    public async Task An_idle_client_is_closed_after_the_timeout_and_a_subscriber_is_not()
    {
        await using var server = await InProcess.StartAsync("--timeout", "1");
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        await subscriber.SendAsync("SUBSCRIBE c\r\n");
        await using var idle = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Empty(await idle.ReadAllLinesAsync());

        await using var publisher = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal(":1", await publisher.ExecuteAsync("PUBLISH c hello"));
    }

    [Fact]
    public async Task A_subscriber_that_does_not_read_is_closed_beyond_its_hard_limit()
    {
        await using var server = await InProcess.StartAsync("--client-output-buffer-limit", "pubsub", "1mb", "0", "0");
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        await subscriber.SendAsync("SUBSCRIBE c\r\n");
        await using var publisher = await TextClient.ConnectAsync(server.Endpoint);
        var message = new string('m', Megabyte / 2);

        await Eventually.Is(async () =>
            await publisher.ExecuteAsync($"*3\r\n$7\r\nPUBLISH\r\n$1\r\nc\r\n${message.Length}\r\n{message}") == ":0");
    }

    [Fact]
    public async Task A_reply_over_the_hard_limit_closes_the_client_without_being_sent()
    {
        await using var server = await InProcess.StartAsync("--client-output-buffer-limit", "normal", "100kb", "0", "0");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync($"SETRANGE k {Megabyte} x");

        await client.SendAsync("GET k\r\n");

        Assert.Empty(await client.ReadAllLinesAsync());
        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Contains(
            "client_output_buffer_limit_disconnections:1\r\n", await other.GetTextAsync("INFO stats"), StringComparison.Ordinal);
        Assert.Equal("$102000", await other.ExecuteAsync("GETRANGE k 0 101999"));
    }

    [Fact]
    public async Task Client_list_reports_output_buffer_and_query_buffer_sizes()
    {
        await using var server = await InProcess.StartAsync();
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        await subscriber.SendAsync("CLIENT SETNAME slow\r\nSUBSCRIBE c\r\n");
        await using var waiting = await TextClient.ConnectAsync(server.Endpoint);
        await waiting.SendAsync("CLIENT SETNAME waiting\r\nBLPOP queue 0\r\nPING\r\n");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var message = new string('m', 8 * Megabyte);
        await Eventually.Is(async () =>
            await client.ExecuteAsync($"*3\r\n$7\r\nPUBLISH\r\n$1\r\nc\r\n${message.Length}\r\n{message}") == ":1");
        await Eventually.Is(async () => (await GetClientLineAsync("waiting")).Contains(" flags=b ", StringComparison.Ordinal));

        var slow = await GetClientLineAsync("slow");
        Assert.Matches(" obl=0 oll=1 omem=[0-9]{6,} ", slow);
        Assert.Matches(" qbuf=6 qbuf-free=[0-9]+ argv-mem=11 ", await GetClientLineAsync("waiting"));
        Assert.Matches(
            " qbuf=26 qbuf-free=[0-9]+ argv-mem=10 .* obl=0 oll=0 omem=0 ", await client.GetTextAsync("*2\r\n$6\r\nCLIENT\r\n$4\r\nINFO"));

        async Task<string> GetClientLineAsync(string name) =>
            (await client.GetTextAsync("CLIENT LIST")).Split('\n')
                .Single(line => line.Contains($" name={name} ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_subscriber_is_closed_after_staying_over_its_soft_limit()
    {
        await using var server = await InProcess.StartAsync("--client-output-buffer-limit", "pubsub", "0", "1kb", "1");
        await using var subscriber = await TextClient.ConnectAsync(server.Endpoint);
        await subscriber.SendAsync("SUBSCRIBE c\r\n");
        await using var publisher = await TextClient.ConnectAsync(server.Endpoint);
        var message = new string('m', 8 * Megabyte);
        await publisher.ExecuteAsync($"*3\r\n$7\r\nPUBLISH\r\n$1\r\nc\r\n${message.Length}\r\n{message}");

        await Eventually.Is(async () => await publisher.ExecuteAsync("PUBLISH c m") == ":0");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_client_that_pipelines_before_reading_receives_all_replies()
    {
        const int Replies = 600;
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("SETRANGE k 1048575 x");

        await client.SendAsync(string.Concat(Enumerable.Repeat("GETRANGE k 0 1048570\r\n", Replies)) + "PING\r\n");
        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await other.ExecuteAsync("PING"));

        for (var i = 0; i < Replies; i++)
        {
            Assert.Equal("$1048571", await client.ReadLineAsync());
            Assert.Equal(1048571, (await client.ReadLineAsync())!.Length);
        }

        Assert.Equal("+PONG", await client.ReadLineAsync());
    }

    [Theory]
    [InlineData("SRANDMEMBER numbers -9223372036854775807")]
    [InlineData("SRANDMEMBER words -9223372036854775807")]
    [InlineData("HRANDFIELD h -9223372036854775807")]
    [InlineData("HRANDFIELD h -4611686018427387903 WITHVALUES")]
    [InlineData("ZRANDMEMBER z -9223372036854775807")]
    public async Task An_unbounded_reply_stops_at_the_hard_limit_and_closes_the_client(string request)
    {
        await using var server = await InProcess.StartAsync("--client-output-buffer-limit", "normal", "1mb", "0", "0");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("SADD numbers 1");
        await client.ExecuteAsync("SADD words a");
        await client.ExecuteAsync("HSET h f v");
        await client.ExecuteAsync("ZADD z 1 a");

        await client.SendAsync(request + "\r\n");

        Assert.Empty(await client.ReadAllLinesAsync());
        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await other.ExecuteAsync("PING"));
    }

    [Fact]
    public async Task An_unbounded_reply_is_not_generated_when_replies_are_off()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("SADD s a");

        await client.SendAsync("CLIENT REPLY OFF\r\nSRANDMEMBER s -9223372036854775807\r\n");

        Assert.Equal("+OK", await client.ExecuteAsync("CLIENT REPLY ON"));
    }

    [Fact]
    public async Task String_length_is_limited_to_the_maximum_block_size()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(
            "-ERR CONFIG SET failed (possibly related to argument 'proto-max-bulk-len') - "
            + "argument must be between 1048576 and 1048576000 inclusive",
            await client.ExecuteAsync("CONFIG SET proto-max-bulk-len 4gb"));
        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET proto-max-bulk-len 1000mb"));
        Assert.Equal("-ERR string exceeds maximum allowed size (proto-max-bulk-len)", await client.ExecuteAsync("SETRANGE k 3000000000 x"));
        Assert.True((2L * StoreSettings.MaxBlockBytes) + Entry.HeaderBytes + Entry.MaxSpareBytes <= int.MaxValue);
    }

    [Fact]
    public async Task A_request_over_the_query_buffer_limit_closes_the_connection()
    {
        await using var server = await InProcess.StartAsync("--client-query-buffer-limit", "1mb");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        try
        {
            await client.SendAsync($"*2\r\n$4\r\nECHO\r\n${4 * Megabyte}\r\n{new string('x', 4 * Megabyte)}\r\n");
        }
        catch (System.Net.Sockets.SocketException)
        {
            // The server may close the connection before the whole request is sent.
        }

        Assert.Empty(await client.ReadAllLinesAsync());
        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await other.ExecuteAsync("PING"));
    }

    [Theory]
    [InlineData("*11\r\n", "-ERR Protocol error: unauthenticated multibulk length")]
    [InlineData("*2\r\n$16385\r\n", "-ERR Protocol error: unauthenticated bulk length")]
    public async Task An_unauthenticated_client_is_limited_to_small_requests(string request, string error)
    {
        await using var server = await InProcess.StartAsync("--requirepass", "secret");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.SendAsync(request);
        Assert.Equal([error], await client.ReadAllLinesAsync());

        await using var authenticated = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await authenticated.ExecuteAsync("AUTH secret"));
        Assert.Equal(":20000", await authenticated.ExecuteAsync($"*3\r\n$6\r\nAPPEND\r\n$1\r\nk\r\n$20000\r\n{new string('x', 20000)}"));
    }

    [Fact]
    public async Task RESET_restores_the_request_size_limit_for_unauthenticated_clients()
    {
        await using var server = await InProcess.StartAsync("--requirepass", "secret");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("AUTH secret"));
        Assert.Equal("+RESET", await client.ExecuteAsync("RESET"));

        await client.SendAsync("*11\r\n");

        Assert.Equal(["-ERR Protocol error: unauthenticated multibulk length"], await client.ReadAllLinesAsync());
    }

    [Fact]
    public async Task Changing_proto_max_bulk_len_applies_to_existing_connections()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET proto-max-bulk-len 1mb"));

        await client.SendAsync($"*2\r\n$4\r\nECHO\r\n${Megabyte + 1}\r\n");

        Assert.Equal(["-ERR Protocol error: invalid bulk length"], await client.ReadAllLinesAsync());
    }

    [Fact]
    public async Task A_transaction_over_the_query_buffer_limit_closes_the_connection()
    {
        await using var server = await InProcess.StartAsync("--client-query-buffer-limit", "1mb");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("MULTI"));

        await Eventually.Is(async () =>
        {
            await client.SendAsync(string.Concat(Enumerable.Repeat("PING\r\n", 1000)));
            var lines = new List<string?>();
            for (var i = 0; i < 1000; i++)
            {
                lines.Add(await client.ReadLineAsync());
            }

            return lines.Contains(null);
        });

        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await other.ExecuteAsync("PING"));
    }

    [Theory]
    [InlineData("CLIENT SETNAME")]
    [InlineData("HELLO 2 SETNAME")]
    public async Task Client_names_are_limited_to_1024_bytes(string command)
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(
            "-ERR Client names cannot be longer than 1024 bytes.", await client.ExecuteAsync($"{command} {new string('n', 1025)}"));
        Assert.Equal("$-1", await client.ExecuteAsync("CLIENT GETNAME"));
        Assert.Equal("+OK", await client.ExecuteAsync($"CLIENT SETNAME {new string('n', 1024)}"));
        Assert.Equal("$1024", await client.ExecuteAsync("CLIENT GETNAME"));
    }

    [Fact]
    public async Task Client_list_returns_a_client_once_when_its_ID_is_repeated()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var id = (await client.ExecuteAsync("CLIENT ID"))![1..];

        Assert.Single((await client.GetTextAsync($"CLIENT LIST ID {id} {id}")).TrimEnd('\n').Split('\n'));
    }

    [Fact]
    public async Task A_second_server_cannot_listen_on_the_same_port()
    {
        await using var server = await InProcess.StartAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => InProcess.StartAsync("--port", $"{server.Endpoint.Port}"));
    }

    [Fact]
    public async Task A_Unix_socket_accepts_commands_and_has_the_configured_permissions()
    {
        using var directory = new TemporaryDirectory();
        var path = Path.Combine(directory.Path, "server.sock");
        await using var server = await InProcess.StartAsync("--unixsocket", path, "--unixsocketperm", "700");
        await using var client = await TextClient.ConnectAsync(path);

        Assert.Equal("+PONG", await client.ExecuteAsync("PING"));
        var mode = OperatingSystem.IsWindows() ? UnixFileMode.None : File.GetUnixFileMode(path);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, mode);
    }
}
