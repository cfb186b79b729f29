using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Creates and connects the components that let this server act as a master for replicas.</summary>
internal static class MasterSide
{
    /// <summary>
    /// Creates the master-side components. <paramref name="upstream"/> is null on a Raft node, where the Raft feature implements ROLE and
    /// WAIT.
    /// </summary>
    public static FeatureParts Join(
        ServerContext server, ReplicationHistory history, MasterSettings settings, ReplicaSettings link, IUpstream? upstream)
    {
        if (upstream is null && settings.MinReplicas > 0)
        {
            throw new ConfigurationException(MasterSettings.MinReplicasUnsupportedError);
        }

        var feed = new ReplicaFeed(server, history, settings, upstream);
        var watch = new ReplicaMonitor(server, history, settings, link, feed);
        var guard = new MasterGuard(server.State, server.Holds, history, settings, feed);
        var failover = new Failover(server.State, server.Time, server.Log, history, upstream, feed, guard);
        var waits = new ReplicaWaits(server, history, feed);
        var report = new MasterReport(history, settings, upstream, feed, guard, failover);
        settings.MinimumChanged = guard.Update;
        var commands = CommandGroup.Server.Of(
            new SyncCommands(server.State, server.Statistics, server.Log, history, upstream, feed).Definitions,
            [new ReplconfCommand(feed).Definition, failover.Definition]);
        return new FeatureParts
        {
            Commands = upstream is null
                ? commands
                : [.. commands, .. CommandGroup.Server.Of([report.Role]), .. CommandGroup.Generic.Of(waits.Definitions)],
            Debugging = [ChangeId(server, history)],
            Info = [report.Section],
            Guard = guard,
            ReplicaDrain = upstream is null ? null : new ReplicaDrain(server.State, server.Time, server.Log, settings, feed, guard),
            Open = guard.Update,
            Close = feed.Close,
            Alarm = feed.Alarm,
            Tick = watch.Tick,
            EndIteration = () =>
            {
                waits.EndIteration();
                failover.EndIteration();
                feed.EndIteration();
                watch.EndIteration();
                guard.CountReplicas();
            },
            RemoveSession = session =>
            {
                feed.Forget(session);
                guard.Forget(session);
                guard.CountReplicas();
            },
        };
    }

    private static DebugSubcommand ChangeId(ServerContext server, ReplicationHistory history) => new(
        "CHANGE-REPL-ID", 2, 2,
        ["CHANGE-REPL-ID", "    Change the replication ID, forcing all replicas to do a full resynchronization."],
        context =>
        {
            server.Log.ReplicationIdChanged();
            history.ChangeId();
            context.Reply.WriteOk();
        });
}
