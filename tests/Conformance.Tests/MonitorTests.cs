using System.Text;
using System.Text.RegularExpressions;
using RedisLib;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Compares the <c>MONITOR</c> output of RaftNode and redis-server for a sequence of requests.</summary>
public sealed partial class MonitorTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    private const string Last = "ECHO last";

    private static readonly string[] Requests =
    [
        "SET k \"a\\\"b\\\\c\"", "GET k", "SET \"\\x00\\xff\\n\\r\\t\\a\\b~\" 1", "SELECT 3", "GET k", "SELECT 0", "get", "NOSUCH",
        "CONFIG GET timeout", "SLOWLOG LEN",
        "AUTH secret", "AUTH user secret", "HELLO 2 AUTH default secret SETNAME n", "CLIENT GETNAME", "CONFIG SET requirepass \"\"",
        "MIGRATE 127.0.0.1 0 nokey 0 1 AUTH secret", "MIGRATE 127.0.0.1 0 \"\" 0 1 COPY AUTH2 user secret KEYS nokey",
        "MULTI", "SET k 1", "INCR k", "EXEC", "MULTI", "NOSUCH", "EXEC", "MULTI", "GET k", "DISCARD", "MULTI", "EXEC x", "EXEC", "EXEC",
        "BLPOP nokey 0.01", "RPUSH list a", "BLPOP list 0", "PUBLISH c m", "WATCH k", "UNWATCH", "PING", "PING message", "CLIENT LIST",
        "INFO server", "RESET", Last,
    ];

    [Fact]
    public async Task MONITOR_output_matches_Redis() =>
        Assert.Equal(await CaptureAsync(servers.Redis), await CaptureAsync(servers.RaftNode));

    private static async Task<IReadOnlyList<string>> CaptureAsync(RedisEndpoint endpoint)
    {
        await using var monitor = await RawConnection.OpenAsync(endpoint, RespVersion.Resp2);
        await using var client = await RawConnection.OpenAsync(endpoint, RespVersion.Resp2);
        await client.ExecuteAsync("FLUSHALL\r\n"u8.ToArray());
        await monitor.ExecuteAsync("MONITOR\r\n"u8.ToArray());
        foreach (var request in Requests)
        {
            await client.ExecuteAsync(Encoding.ASCII.GetBytes(request + "\r\n"));
        }

        var shown = new List<string>();
        do
        {
            shown.Add(TimeAndAddress().Replace(Encoding.ASCII.GetString(await monitor.ExecuteAsync([])), "+time [${database} address] "));
        }
        while (!shown[^1].Contains("\"last\"", StringComparison.Ordinal));
        return shown;
    }

    [GeneratedRegex(@"^\+\d+\.\d{6} \[(?<database>\d+) 127\.0\.0\.1:\d+\] ", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex TimeAndAddress();
}
