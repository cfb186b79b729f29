using System.Text.RegularExpressions;

namespace AppHost.Tests;

/// <summary>Verifies that a configuration error at startup prints a message that explains how to fix it.</summary>
public sealed partial class MistakeTests
{
    [Fact]
    public async Task A_topology_that_is_not_there_ends_the_start()
    {
        await using var run = AppHostProcess.Begin("--Topologies:sentinal:Runtime=Process");

        await run.WaitForLineAsync(UnknownTopology());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_setting_that_the_API_refuses_is_told_with_its_own_words()
    {
        await using var run = AppHostProcess.Begin("--Topologies:Defaults:Runtime=Process", "--Redis:Client=StackExchnage");

        await run.WaitForLineAsync(RefusedClient());
    }

    [GeneratedRegex("^Topologies:sentinal: There is no such topology. Use one of master-replica, sentinel,", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex UnknownTopology();

    [GeneratedRegex("^api has exited. ApiService cannot start. Redis:Client: 'StackExchnage' is not a supported client.", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex RefusedClient();
}
