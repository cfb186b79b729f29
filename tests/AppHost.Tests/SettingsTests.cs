using System.Net;
using System.Text.RegularExpressions;

namespace AppHost.Tests;

/// <summary>Tests the settings that change which of the declarations in <c>Program.cs</c> run.</summary>
[Trait("Duration", "Long")]
public sealed partial class SettingsTests
{
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Only_the_enabled_topologies_start_and_they_have_the_configured_size()
    {
        await using var run = AppHostProcess.Begin(
            "--Topologies:Defaults:Runtime=Process",
            "--Topologies:Enabled=master-replica,raft",
            "--Topologies:master-replica:Replicas=1",
            "--Topologies:raft:Nodes=1");

        await run.WaitForLineAsync(ReadyLine());

        Assert.Equal(3, ShutdownTests.CountServers(run));
        using var api = run.CreateApiClient();
        using var written = await api.PostAsJsonAsync("cache", new { key = "a", value = "b" });
        written.EnsureSuccessStatusCode();
        using var disabled = await api.GetAsync("sentinel/cache?key=a");
        Assert.Equal(HttpStatusCode.BadRequest, disabled.StatusCode);
        Assert.Contains("Topologies:Enabled", await disabled.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [GeneratedRegex("^Ready: master-replica, raft ", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex ReadyLine();
}
