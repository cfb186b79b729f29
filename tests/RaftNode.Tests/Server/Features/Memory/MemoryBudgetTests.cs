using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

/// <summary>Tests that the server's buffers stay within a budget derived from <c>maxmemory</c> and the container's memory limit.</summary>
public sealed class MemoryBudgetTests
{
    private const int ValueBytes = 10_000;
    private const long ContainerBytes = 256L << 20;

    private static readonly string Value = new('x', ValueBytes);
    private static readonly Dictionary<string, string> Container = new() { ["DOTNET_GCTotalPhysicalMemory"] = $"{ContainerBytes:x}" };

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_full_group_stays_within_twice_maxmemory_even_after_a_restart()
    {
        await using var group = await RaftGroupServers.FormAsync(3, "--maxmemory", "128mb", "--raft.election-timeout", "3000");

        await FillAsync(await group.LeaderAsync());
        Assert.All(group.Servers, server => Assert.InRange(GetPeakBytes(server), 0, ContainerBytes));

        var (leader, follower) = (await group.LeaderAsync(), group.Servers[^1]);
        await group.RestartAsync(follower);
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(follower, "raft_last_applied_index")
            == await RaftGroupServers.InfoAsync(leader, "raft_commit_index"));
        Assert.InRange(GetPeakBytes(follower), 0, ContainerBytes);
    }

    [Fact]
    public async Task Without_maxmemory_writes_are_rejected_before_the_container_is_full()
    {
        await using var server = await RaftNodeProcess.StartAsync(Container, "--save", "");

        await FillAsync(server);

        Assert.InRange(GetPeakBytes(server), ContainerBytes / 2, ContainerBytes);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Fragmentation_lowers_the_data_limit_before_the_container_is_full()
    {
        await using var server = await RaftNodeProcess.StartAsync(
            Container, "--save", "", "--maxmemory", "140mb", "--maxmemory-policy", "allkeys-random");

        await WriteAsync(server, count: 150_000, valueBytes: 1000, pipeline: 500);
        await WriteAsync(server, count: 2500, valueBytes: 100_000, pipeline: 5);

        // The runtime's memory-mapped files count as resident memory, but the kernel can reclaim those pages.
        const long FileBytes = 32L << 20;
        Assert.InRange(GetPeakBytes(server), 0, ContainerBytes + FileBytes);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Writes_wait_for_a_snapshot_instead_of_piling_up_old_values()
    {
        const int Keys = 1200;
        await using var server = await RaftNodeProcess.StartAsync("--save", "", "--maxmemory", "128mb");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await WriteAsync(server, Keys, valueBytes: 100_000, pipeline: 5);
        var before = GetPeakBytes(server);

        using var deleter = await ConnectAsync(server);
        var deletions = string.Concat(Enumerable.Range(0, Keys).Select(key => $"DEL 100000:{key}\r\n"));
        await deleter.SendAsync(Encoding.ASCII.GetBytes($"BGSAVE\r\n{deletions}QUIT\r\n"));
        await CountToEndAsync(deleter);

        Assert.Equal(":0", await client.ExecuteAsync("DBSIZE"));
        Assert.InRange(GetPeakBytes(server) - before, 0, 64 << 20);
    }

    [Fact]
    public async Task A_client_that_does_not_read_is_paused_and_gets_every_reply_after_it_has_stopped_sending()
    {
        const int Reads = 4000;
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", "32mb");
        await using var observer = await TextClient.ConnectAsync(server.Endpoint);
        await observer.ExecuteAsync($"SET key {Value}");
        using var client = await ConnectAsync(server);

        await client.SendAsync(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("GET key\r\n", Reads)) + "SET last 1\r\n"));
        client.Shutdown(SocketShutdown.Send);
        await Eventually.Is(async () => (await observer.GetTextAsync("CLIENT LIST")).Contains("events=w", StringComparison.Ordinal));

        Assert.Equal(":0", await observer.ExecuteAsync("EXISTS last"));
        Assert.Equal((Reads * $"${ValueBytes}\r\n{Value}\r\n".Length) + "+OK\r\n".Length, await CountToEndAsync(client));
        Assert.Equal(":1", await observer.ExecuteAsync("EXISTS last"));
    }

    [Fact]
    public async Task A_client_that_sends_a_large_pipeline_before_it_reads_does_not_deadlock()
    {
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", "256mb");

        await SendAllThenReadAsync(server, Echoes(4000));
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Many_clients_that_send_large_pipelines_before_they_read_take_turns_and_stay_within_the_budget()
    {
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", "128mb");
        var pipeline = Echoes(2500);

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => SendAllThenReadAsync(server, pipeline)));

        Assert.InRange(GetPeakBytes(server), 0, ContainerBytes * 3 / 4);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_client_that_never_reads_is_disconnected_when_it_keeps_another_pipeline_waiting()
    {
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", "128mb");
        await using var observer = await TextClient.ConnectAsync(server.Endpoint);
        using var stuck = await ConnectAsync(server);
        var sending = stuck.SendAsync(Echoes(10_000).Requests);
        await Eventually.Is(async () => await observer.GetMetricAsync("mem_clients_normal") > 16 << 20);

        await SendAllThenReadAsync(server, Echoes(2500));

        await Assert.ThrowsAsync<SocketException>(() => sending.WaitAsync(TimeSpan.FromSeconds(10)));
        Assert.Equal(1, await observer.GetMetricAsync("client_output_buffer_limit_disconnections"));
    }

    [Fact]
    public async Task The_table_of_tracked_keys_stays_within_an_eighth_of_maxmemory()
    {
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", "32mb");
        await using var cache = await TextClient.ConnectAsync(server.Endpoint);
        await using var reader = await TextClient.ConnectAsync(server.Endpoint);
        await reader.ExecuteAsync($"CLIENT TRACKING ON REDIRECT {(await cache.ExecuteAsync("CLIENT ID"))![1..]}");

        for (var batch = 0; batch < 30; batch++)
        {
            await reader.ExecuteAsync($"EXISTS {string.Join(' ', Enumerable.Range(batch * 1000, 1000))}");
        }

        Assert.InRange(await reader.GetMetricAsync("tracking_total_keys"), 10_000, 17_000);
    }

    /// <summary>Creates a pipeline of ECHO commands followed by QUIT, and returns it with the total size of the expected replies.</summary>
    private static (byte[] Requests, long ReplyBytes) Echoes(int count) => (
        Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat($"ECHO {Value}\r\n", count)) + "QUIT\r\n"),
        (count * $"${ValueBytes}\r\n{Value}\r\n".Length) + "+OK\r\n".Length);

    private static async Task SendAllThenReadAsync(RaftNodeProcess server, (byte[] Requests, long ReplyBytes) pipeline)
    {
        using var client = await ConnectAsync(server);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));

        await client.SendAsync(pipeline.Requests, timeout.Token);

        Assert.Equal(pipeline.ReplyBytes, await CountToEndAsync(client));
    }

    private static long GetPeakBytes(RaftNodeProcess server)
    {
        using var process = Process.GetProcessById(server.ProcessId);
        return process.PeakWorkingSet64;
    }

    private static async Task<Socket> ConnectAsync(RaftNodeProcess server)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(server.Endpoint.Host, server.Endpoint.Port);
        return socket;
    }

    private static async Task<long> CountToEndAsync(Socket client)
    {
        var (buffer, total) = (new byte[1 << 16], 0L);
        while (await client.ReceiveAsync(buffer) is > 0 and var count)
        {
            total += count;
        }

        return total;
    }

    /// <summary>Writes random, incompressible values to consecutively numbered keys, starting at <c>valueBytes:0</c>.</summary>
    private static async Task WriteAsync(RaftNodeProcess server, int count, int valueBytes, int pipeline)
    {
        var value = new byte[valueBytes];
        new Random(1).NextBytes(value);
        await using var connection = await ConnectNodeAsync(server);
        foreach (var keys in Enumerable.Range(0, count).Chunk(pipeline))
        {
            var commands = keys.Select(key => RedisCommand.Create("SET", $"{valueBytes}:{key}", value));
            await Task.WhenAll(commands.Select(command => connection.ExecuteAsync(command).AsTask()));
        }
    }

    private static async Task<NodeConnection> ConnectNodeAsync(RaftNodeProcess server)
    {
        var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = server.Endpoint, CommandTimeout = TimeSpan.FromMinutes(1) });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    /// <summary>Sends pipelined writes until the server replies with an OOM error.</summary>
    private static async Task FillAsync(RaftNodeProcess server)
    {
        const int Pipeline = 100;
        await using var connection = await ConnectNodeAsync(server);
        for (var first = 0; first < ContainerBytes / ValueBytes; first += Pipeline)
        {
            var replies = await Task.WhenAll(
                Enumerable.Range(first, Pipeline).Select(key => connection.SendAsync(RedisCommand.Create("SET", key, Value)).AsTask()));
            if (replies[^1].IsError)
            {
                Assert.Equal("OOM", replies[^1].ErrorCode);
                return;
            }
        }

        Assert.Fail("The server accepted more data than fits in its memory.");
    }
}
