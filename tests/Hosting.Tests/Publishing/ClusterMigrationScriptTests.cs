using RedisLib.Administration;
using RedisLib.IntegrationTests;
using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how a published cluster moves slots with atomic slot migration.</summary>
[Trait("Duration", "Long")]
public sealed class ClusterMigrationScriptTests
{
    /// <summary>A key in slot 0, which is the first slot to move.</summary>
    private const string Key = "{06S}key";

    [ServerFact(CurrentServers.Redis)]
    public async Task Slots_move_only_while_their_target_accepts_writes()
    {
        await using var servers = await ClusterServers.StartAsync(
            new RedisProcessOptions { Executable = CurrentServers.Find(CurrentServers.Redis)! }, replicasPerMaster: 0);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var (source, target) = (servers.DataNodes[0].Endpoint.Port, servers.DataNodes[1].Endpoint.Port);

        // The nodes share an address, so the script calls them by their ports.
        var output = await Tool.RunAsync("sh", ["-c", $$"""
            NODE=n1
            {{NodeScript.Read("node.sh")}}
            {{NodeScript.Read("cluster-migration.sh")}}
            port={{source}} migration_failures_file=$(mktemp)
            query() { send 127.0.0.1 "$@"; }
            query_self() { query "$port" "$@"; }
            load_shape() { :; }
            query {{source}} set '{{Key}}' value >/dev/null
            for required in 1 0; do
              query {{target}} config set min-replicas-to-write $required >/dev/null
              if migrate_slots 1 {{source}} {{target}} >/dev/null; then owner={{target}}; else owner={{source}}; fi
              echo "$owner $(query $owner get '{{Key}}')"
            done
            """]);

        Assert.Equal($"{source} value\n{target} value\n", output);
    }
}
