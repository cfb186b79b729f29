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
internal sealed class RaftFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        RaftSettingDefinitions.Create(configuration.Raft).Concat(NodeCredentials.Settings(configuration.Server));

    public override FeatureParts Attach(ServerContext server)
    {
        var (settings, state) = (server.Configuration.Raft, server.State);
        var retries = new RetryTable(settings.Retries, () => settings.RetryBytes);
        var users = new RaftUsers(server);
        var lifecycle = CreateLifecycle(server, new KeyspaceStateMachine(server, retries, users));
        var group = new RaftView(lifecycle, settings, server.Context);
        var version = new LogVersion(server.Propagation);
        var transfer = new GracefulTransfer(group, settings, state);
        var proxies = new ProxyConnections(server);
        var largeRequests = new LargeRequests(group, settings, server.Propagation, state, server.Holds);
        var events = new SentinelEvents(group, server);
        var notifications = new MaintenanceNotifications(server.Outputs, state, group);
        var discovery = new RoleDiscoveryClients(server.Holds, state, events.TriggerDiscovery);
        var maintenance = new MaintenanceWindow(server, group, transfer, notifications, discovery);
        var gate = new RaftGate(server, group, transfer, largeRequests, new FollowerProxy(proxies, group, server), maintenance);
        var waits = new RaftBlockedClients(server.Blocked);
        var caches = new LeasedCaches(server.Tracking, server.Outputs, settings);
        var cutOff = new LeaderlessCacheInvalidator(server.Tracking, state, settings, group);
        var section = new RaftInfoSection(group, server.Held, proxies, caches);
        var loop = new RaftLoop(
            server, lifecycle, group, users, gate, proxies, largeRequests, waits, transfer, maintenance, caches, events.Step);
        var userCommands = new RaftUserCommands(server, users);
        var roles = new RoleReport(group, server.Identity);
        var common = new FeatureParts
        {
            Commands = CommandGroup.Cluster.Of(new ClusterCommands(group, server.Databases).Definitions),
            Info = [section.Section, new InfoSection("Cluster", () => [("cluster_enabled", group.IsEnabled ? 1 : 0)])],
            Raft = loop,
            RaftFields = [version],
        };
        return !group.IsEnabled ? common : common with
        {
            Commands = common.Commands.Concat(CommandGroup.Cluster.Of(
                [new RaftClusterCommand(lifecycle, group, settings, waits, state).Definition, new MembershipCommand(group).Definition],
                new OperatorCommands(group, settings, transfer, waits, section).Definitions,
                new SentinelCommands(group, events).Definitions,
                [new CacheCommand(caches, group, settings, transfer).Definition, notifications.Definition, version.Definition],
                userCommands.Definitions,
                new OnceCommands(retries, version, server).Definitions,
                new SessionCommands(group).Definitions))
                .Concat(CommandGroup.Generic.Of(new WaitCommand(group, waits).Definitions))
                .Concat(CommandGroup.Server.Of([roles.Definition])),
            Info = common.Info.Append(roles.Section),
            Open = () =>
            {
                // A node starts as a follower. Followers expire keys only through log entries.
                state.Role = state.Role with { IsRaftFollower = true };
                lifecycle.Open();
                users.Open(lifecycle);
            },
            Tick = () =>
            {
                proxies.Tick(group.Leader);
                caches.RemoveExpired();
                cutOff.Tick();
            },
            Guard = users.Guard,
            UserLog = userCommands,
            RemoveSession = gate.Forget,
        };
    }

    private static RaftLifecycle CreateLifecycle(ServerContext server, KeyspaceStateMachine data)
    {
        var (settings, environment) = (server.Configuration.Raft, server.Machine.CreateRaftEnvironment(server.Poller, server.Log));
        return new RaftLifecycle(
            new RaftContext(settings, environment.Wrap(data), environment, server.Time, server.Log),
            () => AdvertisedEndpoints.Create(settings, server.Settings),
            () => server.Configuration.Snapshots.DirectoryPath);
    }
}
