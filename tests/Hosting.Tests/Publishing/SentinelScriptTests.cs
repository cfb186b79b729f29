using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests that a published sentinel isn't reconfigured because one of its replies timed out.</summary>
public sealed class SentinelScriptTests
{
    [Theory]
    [InlineData("ERR No such master with that name", "monitor n1")]
    [InlineData("", "")]
    public async Task A_sentinel_is_given_a_master_only_if_it_reports_that_it_has_none(string reply, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            query_self() { [ "$2" != master ] || echo '{{reply}}'; }
            replies_to_ping() { :; }
            find_master() { echo n1; }
            monitor() { echo "monitor $1"; }
            apply_settings() { return 1; }
            reconcile
            """));

    [Theory]
    [InlineData("echo master", "reset")]
    [InlineData("echo master,failover_in_progress", "")]
    [InlineData(":", "")]
    public async Task A_sentinel_is_reset_only_if_it_reports_that_it_is_not_failing_over(string printFlags, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            master_field() { {{printFlags}}; }
            query_self() { [ "$2" != reset ] || echo reset >&3; }
            compare_runs() { :; }
            find_mistaken() { echo n2; }
            role_of() { echo master; }
            repair_connections 3>&1 >/dev/null
            """));

    private static async Task<string> RunAsync(string commands)
    {
        string[] files = ["node.sh", "monitoring.sh", "sentinel.sh"];
        var script = $"""
            NODE=sentinel-1 down_after=1000
            {string.Concat(files.Select(NodeScript.Read))}
            {commands} || true
            """;
        return (await Tool.RunAsync("sh", ["-c", script])).Trim();
    }
}
