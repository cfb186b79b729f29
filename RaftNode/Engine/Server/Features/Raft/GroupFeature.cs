using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Retries;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Raft.Acl;
using RaftNode.Server.Features.Raft.Administration;
using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Discovery;
using RaftNode.Server.Features.Raft.Maintenance;
using RaftNode.Server.Features.Raft.Proxying;

namespace RaftNode.Server.Features.Raft;

/// <summary>The server feature that replicates data across the nodes of a Raft group.</summary>
internal sealed class GroupFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        GroupSettingRows.Of(configuration.Group).Concat(MemberAccess.Settings(configuration.Server));

    public override FeatureParts Join(ServerContext server)
    {
        var (settings, state) = (server.Configuration.Group, server.State);
        var retries = new RetryTable(settings.Retries, () => settings.RetryBytes);
        var users = new GroupUsers(server);
        var lifecycle = CreateLifecycle(server, new GroupData(server, retries, users));
        var group = new GroupView(lifecycle, settings, server.Context);
        var version = new GroupVersion(state, server.Propagation, lifecycle);
        server.Context.GroupVersion = group.IsOn ? version : null;
        var handover = new Handover(group, settings, state);
        var proxies = new ProxyConnections(server);
        var longRequests = new LongRequests(group, settings, server.Propagation, state, server.Holds);
        var events = new SentinelEvents(group, server);
        var notifications = new MaintenanceNotifications(server.Outputs, state, group);
        var seekers = new RoleSeekers(server.Holds, state, events.PromptSearch);
        var maintenance = new MaintenanceWindow(server, group, handover, notifications, seekers);
        var gate = new GroupGate(server, group, handover, longRequests, new FollowerProxy(proxies, group, server), maintenance);
        var waits = new GroupBlockedClients(server.Blocked);
        var caches = new LeasedCaches(server.Tracking, server.Outputs, settings);
        var cutOff = new CutOffCaches(server.Tracking, state, settings, group);
        var section = new RaftSection(group, server.Held, proxies, caches);
        var rounds = new GroupRounds(
            server, lifecycle, group, users, gate, proxies, longRequests, waits, handover, maintenance, caches, events.Step);
        var userCommands = new GroupUserCommands(server, group, users);
        var roles = new RoleReport(group, server.Identity);
        var always = new FeatureParts
        {
            Commands = CommandGroup.Cluster.Of(new ClusterCommands(group, server.Databases).Rows),
            Info = [section.Section, new InfoSection("Cluster", () => [("cluster_enabled", group.IsOn ? 1 : 0)])],
            Group = rounds,
            GroupFields = [version],
        };
        return !group.IsOn ? always : always with
        {
            Commands = always.Commands.Concat(CommandGroup.Cluster.Of(
                [new FormationCommand(lifecycle, group, settings, waits, state).Row, new MembershipCommand(group).Row],
                new OperatorCommands(group, settings, handover, waits, section).Rows,
                new SentinelCommands(group, events).Rows,
                [new CacheCommand(caches, group, settings, handover).Row, notifications.Row, version.Row],
                userCommands.Rows,
                new OnceCommands(retries, version, server).Rows,
                new SessionCommands(group).Rows))
                .Concat(CommandGroup.Generic.Of(new WaitCommand(group, waits).Rows))
                .Concat(CommandGroup.Server.Of([roles.Row])),
            Info = always.Info.Append(roles.Section),
            Open = () =>
            {
                // A node starts as a follower. Followers expire keys only through log entries.
                state.Role = state.Role with { IsRaftFollower = true };
                lifecycle.Open();
                users.Open(lifecycle);
            },
            Tick = () =>
            {
                version.RejectOlderNodes();
                proxies.Tick(group.Leader);
                caches.RemoveEnded();
                cutOff.Tick();
            },
            Guard = users.Guard,
            UserLog = userCommands,
            Forget = gate.Forget,
        };
    }

    private static GroupLifecycle CreateLifecycle(ServerContext server, GroupData data)
    {
        var (settings, environment) = (server.Configuration.Group, server.Machine.EnvironmentOf(server.Poller, server.Log));
        return new GroupLifecycle(
            new GroupContext(settings, environment.Around(data), environment, server.Time, server.Log),
            () => AnnouncedEndpoints.Of(settings, server.Settings),
            () => server.Configuration.Snapshots.Folder);
    }
}
