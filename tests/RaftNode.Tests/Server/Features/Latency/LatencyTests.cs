using TestServers;

namespace RaftNode.Tests.Server.Features.Latency;

public sealed class LatencyTests
{
    [Fact]
    public async Task A_slow_command_is_reported_as_a_command_event()
    {
        await using var server = await RaftNodeProcess.StartAsync("--latency-monitor-threshold", "5");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(":100000000", await client.ExecuteAsync("SETRANGE long 99999999 x"));

        Assert.Contains("command: ", await client.GetTextAsync("LATENCY DOCTOR"), StringComparison.Ordinal);
        Assert.Contains("SLOWLOG GET", await client.GetTextAsync("LATENCY DOCTOR"), StringComparison.Ordinal);
        Assert.Contains("command - high ", await client.GetTextAsync("LATENCY GRAPH command"), StringComparison.Ordinal);
        Assert.NotEqual(":0", await client.ExecuteAsync("LATENCY RESET"));
        Assert.Equal("*0", await client.ExecuteAsync("LATENCY HISTORY command"));
    }

    [Fact]
    public async Task A_slow_AOF_fsync_is_reported()
    {
        await using var server = await RaftNodeProcess.StartAsync(
            "--latency-monitor-threshold", "1", "--appendonly", "yes", "--appendfsync", "always");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        await Eventually.Is(async () =>
        {
            await client.ExecuteAsync($"SET k {new string('x', 10_000)}");
            return (await client.GetTextAsync("LATENCY DOCTOR")).Contains(" aof-fsync-always: ", StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task The_histogram_reports_cumulative_call_counts()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        for (var i = 0; i < 100; i++)
        {
            await client.ExecuteAsync("INCR k");
        }

        await client.SendAsync("LATENCY HISTOGRAM incr nosuch\r\n");
        var lines = new List<string?>();
        while (lines.LastOrDefault() != ":100" || lines.Count(line => line == ":100") < 2)
        {
            lines.Add(await client.ReadLineAsync());
        }

        Assert.Equal(["*2", "$4", "incr", "*4", "$5", "calls", ":100", "$14", "histogram_usec"], lines.Take(9));
        var counts = lines.Skip(10).Where((_, index) => index % 2 == 1).Select(line => int.Parse(line![1..]));
        Assert.Equal(counts.Order(), counts);
    }
}
