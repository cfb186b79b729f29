using Hosting.Tests.Publishing.Kubernetes;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests the warnings about redis.conf settings in the publish log.</summary>
public sealed class KnownSettingsTests
{
    [Fact]
    public async Task Mistyped_settings_and_a_backup_without_storage_are_reported()
    {
        var published = await PublishedManifests.CreateAsync(builder => builder.AddRedisRaft("group")
            .WithRedisConfiguration("maxmemroy", "1gb").WithRedisConfiguration("raft.electiontimeout", "500")
            .WithRedisConfiguration("MaxClients", "10").WithRedisConfiguration("mymodule.level", "1")
            .WithRedisConfiguration("raft.backup", "/backup"));

        Assert.Collection(
            published.Log.Split('\n').Where(line => line.StartsWith("Warning", StringComparison.Ordinal)),
            line => Assert.Matches("'maxmemroy' isn't a known .* is 'maxmemory'", line),
            line => Assert.EndsWith("'raft.election-timeout'.", line, StringComparison.Ordinal),
            line => Assert.Contains("Call PublishWithBackupVolume", line, StringComparison.Ordinal));
    }

    /// <summary>If this test fails, add the reported settings to <c>Hosting/Publishing/Omissions/known-settings.txt</c>.</summary>
    [Fact]
    public async Task Every_setting_of_RaftNode_is_known()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        var reply = await RaftGroupServers.SendAsync(server, "CONFIG", "GET", "*");
        var names = reply.AsArray().Where((_, index) => index % 2 == 0).Select(name => name.AsString()).ToArray();
        string[] rejected = ["bind", "dir", "port", "replicaof", "requirepass", "slaveof", "tls-port"];

        var published = await PublishedManifests.CreateAsync(builder => _ = names.Except(rejected, StringComparer.Ordinal)
            .Aggregate(builder.AddRedisRaft("group"), (group, name) => group.WithRedisConfiguration(name, "1")));

        Assert.Contains("raft.enabled", names);
        Assert.DoesNotContain("isn't a known", published.Log, StringComparison.Ordinal);
    }
}
