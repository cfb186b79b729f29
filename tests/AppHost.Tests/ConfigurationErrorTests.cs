using System.Text.RegularExpressions;
using TestServers;

namespace AppHost.Tests;

/// <summary>Verifies that a configuration error at startup prints a message that explains how to fix it.</summary>
public sealed partial class ConfigurationErrorTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_unknown_topology_name_fails_startup()
    {
        await using var run = AppHostProcess.Begin("--Topologies:sentinal:Runtime=Process");

        await run.WaitForLineAsync(UnknownTopology());
        Assert.Equal(1, await run.WaitForExitAsync());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_invalid_setting_of_the_cache_fails_startup()
    {
        await using var run = AppHostProcess.Begin("--Topologies:cache:Runtime=Proces");

        Assert.Equal(1, await run.WaitForExitAsync());
        Assert.Matches("Topologies:cache:Runtime.*'Proces'", run.Output);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_failed_publish_has_a_nonzero_exit_code()
    {
        using var output = new TemporaryDirectory();
        await using var run = AppHostProcess.Begin(
            "--publisher", "kubernetes", "--output-path", output.Path, "--Workloads:cluster:MemoryLimit=2GB");

        await run.WaitForLineAsync(InvalidSize());
        Assert.Equal(1, await run.WaitForExitAsync());
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task The_console_shows_the_error_when_the_API_rejects_a_setting()
    {
        await using var run = AppHostProcess.Begin("--Topologies:Defaults:Runtime=Process", "--Redis:Client=StackExchnage");

        await run.WaitForLineAsync(UnsupportedClient());
    }

    [GeneratedRegex("^Topologies:sentinal: .*sentinel", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex UnknownTopology();

    [GeneratedRegex("^api .*Redis:Client: 'StackExchnage'", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex UnsupportedClient();

    [GeneratedRegex("MemoryLimit.*'2GB'", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex InvalidSize();
}
