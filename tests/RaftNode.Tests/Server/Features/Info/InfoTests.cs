using System.Text.RegularExpressions;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Info;

public sealed class InfoTests
{
    [Fact]
    public async Task Info_returns_the_requested_sections()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(["# Server", "# Clients"], Titles(await client.GetTextAsync("INFO clients SERVER nosuch")));
        Assert.Equal(
            [
                "# Server", "# Clients", "# Memory", "# Persistence", "# Stats", "# Replication", "# CPU", "# Modules", "# Errorstats",
                "# Cluster", "# Keyspace",
            ],
            Titles(await client.GetTextAsync("INFO")));
        Assert.Contains("# Commandstats", Titles(await client.GetTextAsync("INFO all")));
        Assert.Contains("# Latencystats", Titles(await client.GetTextAsync("INFO everything")));
    }

    [Fact]
    public async Task Info_reports_command_calls_latencies_and_errors()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("SET k 1");
        await client.ExecuteAsync("LPUSH k 1");
        await client.ExecuteAsync("GET k x");

        var text = await client.GetTextAsync("INFO everything");

        Assert.Matches(@"cmdstat_set:calls=1,usec=\d+,usec_per_call=[\d.]+,rejected_calls=0,failed_calls=0", text);
        Assert.Matches(@"cmdstat_lpush:calls=1,.*failed_calls=1", text);
        Assert.Matches(@"cmdstat_get:calls=0,.*rejected_calls=1", text);
        Assert.Contains("errorstat_WRONGTYPE:count=1", text);
        Assert.Matches(@"latency_percentiles_usec_set:p50=[\d.]+,p99=[\d.]+,p99.9=[\d.]+", text);
        Assert.Contains("db0:keys=1,expires=0", text);
    }

    [Fact]
    public async Task EXEC_counts_as_failed_when_aborted_but_not_when_a_queued_command_fails()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var server = await InProcess.StartAsync();

        var expected = await MetricsAsync(redis.Endpoint);

        Assert.Equal(["exec calls=3,rejected_calls=0,failed_calls=2", "lpush calls=1,rejected_calls=0,failed_calls=1"], expected);
        Assert.Equal(expected, await MetricsAsync(server.Endpoint));

        static async Task<string[]> MetricsAsync(RedisEndpoint endpoint)
        {
            await using var client = await TextClient.ConnectAsync(endpoint);
            foreach (var request in (string[])["SET k 1", "EXEC", "MULTI", "LPUSH k 1"])
            {
                await client.ExecuteAsync(request);
            }

            Assert.Equal("*1", await client.ExecuteAsync("EXEC"));
            Assert.StartsWith("-WRONGTYPE", await client.ReadLineAsync(), StringComparison.Ordinal);
            await client.ExecuteAsync("MULTI");
            await client.ExecuteAsync("NOSUCH");
            Assert.StartsWith("-EXECABORT", await client.ExecuteAsync("EXEC"), StringComparison.Ordinal);
            return
            [
                .. Regex.Matches(
                    await client.GetTextAsync("INFO commandstats"),
                    @"cmdstat_(?<name>exec|lpush):calls=(?<calls>\d+),.*(?<failures>rejected_calls.*)\r",
                    RegexOptions.ExplicitCapture,
                    TimeSpan.FromSeconds(1))
                    .Select(match => $"{match.Groups["name"]} calls={match.Groups["calls"]},{match.Groups["failures"]}")
                    .Order(StringComparer.Ordinal),
            ];
        }
    }

    [Fact]
    public async Task Unblock_errors_and_protocol_errors_are_counted()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var server = await InProcess.StartAsync();

        var expected = await CountsAsync(redis.Endpoint);

        Assert.Equal(["errorstat_ERR:count=1", "errorstat_UNBLOCKED:count=1", "total_error_replies:2"], expected);
        Assert.Equal(expected, await CountsAsync(server.Endpoint));

        static async Task<string[]> CountsAsync(RedisEndpoint endpoint)
        {
            await using var client = await TextClient.ConnectAsync(endpoint);
            await using var waiting = await TextClient.ConnectAsync(endpoint);
            var id = (await waiting.ExecuteAsync("CLIENT ID"))![1..];
            await waiting.SendAsync("BLPOP queue 0\r\n");
            await Eventually.Is(async () => await client.ExecuteAsync($"CLIENT UNBLOCK {id} ERROR") == ":1");
            Assert.StartsWith("-UNBLOCKED", await waiting.ReadLineAsync(), StringComparison.Ordinal);
            Assert.StartsWith("-ERR Protocol error", await waiting.ExecuteAsync("*x"), StringComparison.Ordinal);

            var text = await client.GetTextAsync("INFO everything");
            Assert.Matches("cmdstat_blpop:calls=1,.*failed_calls=1\r", text);
            return [.. text.Split("\r\n")
                .Where(line => line.StartsWith("errorstat_", StringComparison.Ordinal)
                    || line.StartsWith("total_error_replies", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)];
        }
    }

    [Fact]
    public async Task Info_reports_keyspace_hits_misses_and_average_TTL()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("MSET a 1 b 2");
        await client.ExecuteAsync("EXISTS a b c");
        Assert.Matches("keyspace_hits:2\r\nkeyspace_misses:1\r\n", await client.GetTextAsync("INFO STATS"));

        await client.SendAsync("EXPIRE a 1000\r\nEXPIRE b 3000\r\nCONFIG RESETSTAT\r\n");
        Assert.Equal(":1", await client.ReadLineAsync());
        Assert.Equal(":1", await client.ReadLineAsync());
        Assert.Equal("+OK", await client.ReadLineAsync());

        await Eventually.Is(async () => Regex.IsMatch(
            await client.GetTextAsync("INFO keyspace"),
            @"db0:keys=2,expires=2,avg_ttl=(?:19|20)\d{5}\r\n",
            RegexOptions.ExplicitCapture,
            TimeSpan.FromSeconds(1)));
        Assert.Matches("keyspace_hits:0\r\nkeyspace_misses:0\r\n", await client.GetTextAsync("INFO Stats"));
    }

    [Fact]
    public async Task The_slow_log_redacts_passwords()
    {
        await using var server = await InProcess.StartAsync("--slowlog-log-slower-than", "0");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("AUTH default secret");
        await client.ExecuteAsync("CONFIG SET maxmemory 0 requirepass secret");
        await client.ExecuteAsync("HELLO 2 AUTH default secret");
        await client.SendAsync("SLOWLOG GET\r\nQUIT\r\n");

        var lines = await client.ReadAllLinesAsync();

        Assert.Equal(5, lines.Count(line => line == "(redacted)"));
        Assert.DoesNotContain("secret", lines);
    }

    [Fact]
    public async Task The_slow_log_records_the_client_name_and_truncates_arguments()
    {
        await using var server = await InProcess.StartAsync("--slowlog-log-slower-than", "0");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.ExecuteAsync("CLIENT SETNAME someone");
        await client.ExecuteAsync($"ECHO {new string('x', 200)}");
        await client.ReadLineAsync();

        Assert.Equal("*1", await client.ExecuteAsync("SLOWLOG GET 1"));
        var lines = new List<string?>();
        for (var i = 0; i < 13; i++)
        {
            lines.Add(await client.ReadLineAsync());
        }

        Assert.Equal("*6", lines[0]);
        Assert.Contains("ECHO", lines);
        Assert.Contains(new string('x', 128) + "... (72 more bytes)", lines);
        Assert.Contains("someone", lines);
    }

    private static IEnumerable<string> Titles(string text) => text.Split("\r\n").Where(line => line.StartsWith('#'));
}
