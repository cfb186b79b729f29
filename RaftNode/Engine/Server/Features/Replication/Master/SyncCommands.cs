using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Implements SYNC and PSYNC, which a client sends to become a replica. See https://redis.io/docs/latest/commands/psync/</summary>
internal sealed class SyncCommands(
    StoreState state, ServerStatistics statistics, ILogger log, ReplicationHistory history, IUpstream? upstream, ReplicaFeed feed)
{
    private const CommandFlags Flags = CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.NoAsyncLoading | CommandFlags.NoMulti;

    public IEnumerable<Command> Definitions =>
    [
        new("psync", -3, Flags, KeySpecification.None, Psync)
        {
            Summary = "Start replication with a partial or full resynchronization", Since = "2.8.0",
            Complexity = "O(1), plus O(N) in the background for a snapshot, where N is the total number of keys",
            Arguments = "replicationid:string offset:integer",
            Difference = "Any node in a Raft group can serve this command. Only committed writes are sent.",
        },
        new("sync", 1, Flags, KeySpecification.None, FullSync)
        {
            Summary = "Start replication with a full resynchronization", Since = "1.0.0",
            Complexity = "O(1), plus O(N) in the background for a snapshot, where N is the total number of keys",
        },
    ];

    private void FullSync(CommandContext context)
    {
        if (TryAdmit(context))
        {
            // SYNC is now used only by tools that display commands without executing them, so assume that the client supports everything.
            ((Session)context.Client).GetState<ReplicaOptions>().AcceptsAll = true;
            FullSync(context, usesOffsets: false, "the replica requested it");
        }
    }

    private void Psync(CommandContext context)
    {
        var (session, id) = ((Session)context.Client, Errors.Quote(context[1]));
        var isFailover = context.Count > 3 && context.Is(3, "FAILOVER"u8);
        if (!context.TryReadInteger(2, out var next) || (isFailover && !TryTakeOver(context, id)) || !TryAdmit(context))
        {
            return;
        }

        var (options, offset) = (session.GetState<ReplicaOptions>(), Math.Max(0, next) - 1);
        options.SnapshotVersion = feed.Compatibility.LoadedVersion(AttachedReplica.GetHost(session), options);
        if (options.WantsSnapshotOnly || !history.CanContinue(id, offset) || !feed.SupportsStream(options, offset))
        {
            FullSync(context, usesOffsets: true, id == "?" ? "the replica requested it"
                : id == history.Id && offset < history.Backlog?.Start ? "the replica is further behind than repl-backlog-size allows"
                : "the replica cannot resume this server's replication stream");
            statistics.RejectedPartialSyncs += id == "?" || context.HasFailed ? 0 : 1;
            return;
        }

        context.Reply.WriteSimpleString(Encoding.ASCII.GetBytes(options.SupportsPsync2 ? $"CONTINUE {history.Id}" : "CONTINUE"));
        var replica = feed.Attach(session, usesOffsets: true);
        replica.Continue(offset);
        statistics.PartialSyncs++;
        log.ReplicaContinues(replica.Name, history.Offset - offset);
    }

    private void FullSync(CommandContext context, bool usesOffsets, string reason)
    {
        var session = (Session)context.Client;
        if (!feed.Compatibility.TryChooseVersion(
            AttachedReplica.GetHost(session), session.GetState<ReplicaOptions>(), out _, out var error))
        {
            // With the NOMASTERLINK prefix, a replica logs the error, keeps its data and retries. ERR would make it fall back to SYNC.
            context.Fail($"NOMASTERLINK Can't SYNC: {error}");
            return;
        }

        var replica = feed.Attach(session, usesOffsets);
        statistics.FullSyncs++;
        log.ReplicaNeedsSnapshot(replica.Name, reason);
    }

    /// <summary>Handles PSYNC FAILOVER by promoting this replica at the request of its current master.</summary>
    private bool TryTakeOver(CommandContext context, string id)
    {
        if (upstream is null)
        {
            context.Fail("ERR PSYNC FAILOVER can't be sent to a Raft group: pause the master's writes, then send REPLICAOF NO ONE"u8);
        }
        else if (!history.IsRelaying)
        {
            context.Fail("ERR PSYNC FAILOVER can't be sent to a master."u8);
        }
        else if (!id.Equals(history.Id, StringComparison.OrdinalIgnoreCase))
        {
            context.Fail("ERR PSYNC FAILOVER replid must match my replid."u8);
        }
        else
        {
            upstream.Promote();
        }

        return !context.HasFailed;
    }

    /// <summary>
    /// Checks whether a client can start synchronizing, and replies with an error if not. A replica that receives NOMASTERLINK keeps its
    /// data and retries.
    /// </summary>
    private bool TryAdmit(CommandContext context)
    {
        var session = (Session)context.Client;
        if (state.IsFailingOver)
        {
            context.Fail("NOMASTERLINK Can't SYNC while failing over"u8);
        }
        else if (!feed.IsCurrent)
        {
            context.Fail(history.IsRelaying
                ? "NOMASTERLINK Can't SYNC while not connected with my master"u8
                : "NOMASTERLINK Can't SYNC while this node is not up to date with the Raft leader"u8);
        }
        else if (context.IsInScript || session.IsReplica || session.IsMonitor)
        {
            context.Fail("ERR SYNC and PSYNC require a dedicated connection"u8);
        }

        return !context.HasFailed;
    }
}
