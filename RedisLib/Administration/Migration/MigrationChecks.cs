using RedisLib.Administration.Replication;

namespace RedisLib.Administration.Migration;

/// <summary>Runs preflight checks that reject a migration that would fail or lose data, before any server is modified.</summary>
internal static class MigrationChecks
{
    public const string ClusterNotSupported = "Redis Cluster is not supported, because each shard has its own replication stream. "
        + "Stop all writes and copy the keys with DUMP and RESTORE.";

    public const string SentinelNotSupported =
        "Sentinel is not supported, because it would fail over the retired primary and both sides would accept writes. "
        + "If you run the sentinels yourself, connect the app directly to the data nodes, run SENTINEL REMOVE on each sentinel, "
        + "and migrate as master-replica. Otherwise, stop all writes and copy the keys with DUMP and RESTORE.";

    /// <summary>Checks that both sides support migration and that the source and target are different servers.</summary>
    public static async Task CheckSidesAsync(MigrationSide source, MigrationSide target, CancellationToken cancellationToken)
    {
        var sourceId = await CheckKindAsync(source, cancellationToken).ConfigureAwait(false);
        var targetId = await CheckKindAsync(target, cancellationToken).ConfigureAwait(false);
        Require(sourceId is null || sourceId != targetId, target, "It is the same server as the source. Specify a different target.");
    }

    /// <summary>
    /// Checks that the source is writable and allows the commands that a migration needs. The probes have no side effects.
    /// </summary>
    public static async Task CheckSourceAsync(MigrationSide source, ServerState master, CancellationToken cancellationToken)
    {
        Require(
            master.IsWritable,
            source,
            $"{master.Endpoint} is a replica of {master.MasterEndpoint}. The source must be the side that accepts writes.");
        (string Name, RedisCommand Command)[] probes =
        [
            ("PSYNC", RedisCommand.Create("PSYNC")),
            ("REPLICAOF", MigrationSide.Promote),
            ("CLIENT PAUSE", RedisCommand.Create("CLIENT", "PAUSE", 0, "WRITE")),
        ];
        foreach (var (name, command) in probes)
        {
            var response = await source.SendAsync(master.Endpoint, command, cancellationToken).ConfigureAwait(false);
            var isKnown = name == "PSYNC" && response.Error?.Contains("wrong number of arguments", StringComparison.Ordinal) == true;
            Require(
                isKnown || response.Replies is not [{ IsError: true, ErrorCode: "ERR" or "NOPERM" }], source, FormatCommandDenied(name));
        }

        // Redis checks arity before permissions, so use ACL DRYRUN. If that is denied, a missing permission appears as a link error.
        var dryRun = RedisCommand.Create("ACL", "DRYRUN", source.Options.User ?? "default", "PSYNC", "?", -1);
        var dryRunResult = await source.SendAsync(master.Endpoint, dryRun, cancellationToken).ConfigureAwait(false);
        Require(dryRunResult.Error is not null || dryRunResult.Replies[0].AsString() == "OK", source, FormatCommandDenied("PSYNC"));
    }

    /// <summary>Throws if the target has any keys or function libraries.</summary>
    public static async Task CheckEmptyAsync(MigrationSide target, ServerState master, CancellationToken cancellationToken)
    {
        var info =
            (await target.RunAsync(master.Endpoint, RedisCommand.Create("INFO"), cancellationToken).ConfigureAwait(false)).AsString();
        Require(InfoReply.Parse(info).GetNumber("loading") == 0, target, "It is loading its data. Try again when loading has finished.");
        var listed = await target.SendAsync(master.Endpoint, RedisCommand.Create("FUNCTION", "LIST"), cancellationToken)
            .ConfigureAwait(false);
        var (keys, libraries) = (KeyCounts.Parse(info), listed.Error is null ? listed.Replies[0].AsArray().Count : 0);
        Require(
            keys + libraries == 0,
            target,
            $"It contains data that the migration would overwrite (keys: {keys}, function libraries: {libraries}). "
            + "Empty it with FLUSHALL and FUNCTION FLUSH, or run the migration with overwrite enabled. "
            + "If it contains writes made after an earlier switchover, retire the source instead.");
    }

    /// <summary>
    /// Throws if the target would reject writes with an OOM error once promoted. A replica ignores <c>maxmemory</c> until then.
    /// </summary>
    public static async Task CheckMemoryAsync(MigrationSide target, ServerState master, CancellationToken cancellationToken)
    {
        var reply = await target.RunAsync(master.Endpoint, RedisCommand.Create("INFO", "memory"), cancellationToken).ConfigureAwait(false);
        var info = InfoReply.Parse(reply.AsString());
        var (used, limit) = (info.GetNumber("used_memory") - info.GetNumber("mem_not_counted_for_evict"), info.GetNumber("maxmemory"));
        Require(
            limit == 0 || used <= limit || info.GetValueOrDefault("maxmemory_policy") != "noeviction",
            target,
            $"The data uses {used} bytes but maxmemory is {limit}, so the server would reject writes. Increase maxmemory.");
    }

    /// <summary>Checks that one side supports migration, and returns the run ID of its master or leader.</summary>
    private static async Task<string?> CheckKindAsync(MigrationSide side, CancellationToken cancellationToken)
    {
        var master = await side.WaitForMasterAsync(cancellationToken).ConfigureAwait(false);
        var reply = await side.RunAsync(master.Endpoint, RedisCommand.Create("INFO"), cancellationToken).ConfigureAwait(false);
        var info = InfoReply.Parse(reply.AsString());
        if (!master.IsInGroup)
        {
            var raft = await side.SendAsync(master.Endpoint, RedisCommand.Create("RAFT.INFO"), cancellationToken).ConfigureAwait(false);
            Require(raft.Error is not null, side, "Its RaftNode version doesn't support replication. Upgrade all nodes first.");
            var hello = RedisCommand.Create("PUBSUB", "NUMSUB", "__sentinel__:hello");
            var watchers = await side.SendAsync(master.Endpoint, hello, cancellationToken).ConfigureAwait(false);
            var isWatched = watchers.Error is null && watchers.Replies[0].AsMap().Values.Any(count => count.AsInt64() > 0);
            Require(!isWatched && !info.ContainsKey("sentinel_masters"), side, SentinelNotSupported);
            Require(info.GetNumber("cluster_enabled") == 0, side, ClusterNotSupported);
            Require(
                await side.GetConfigAsync(master.Endpoint, "replica-read-only", cancellationToken).ConfigureAwait(false) != "no",
                side,
                $"{master.Endpoint} would accept writes as a replica. Run CONFIG SET replica-read-only yes on it.");
        }

        return info.GetValueOrDefault("run_id");
    }

    private static string FormatCommandDenied(string command) =>
        $"It does not allow {command}. The source requires Redis 6.2 or later and a user with the +@admin +info permissions. "
        + "If a managed service blocks these commands, stop all writes, export an RDB file, and migrate from a server that loads it.";

    private static void Require(bool condition, MigrationSide side, string error)
    {
        if (!condition)
        {
            throw new RedisAdministrationException($"{side.Options.Name} cannot be used in the migration. {error}");
        }
    }
}
