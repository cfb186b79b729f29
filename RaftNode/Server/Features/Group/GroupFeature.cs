using RaftNode.Commands;
using RaftNode.Consensus;
using RaftNode.Consensus.Retries;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Group.Administration;
using RaftNode.Server.Features.Group.Proxying;

namespace RaftNode.Server.Features.Group;

/// <summary>Keeps the data in common with the other members of a Raft group.</summary>
internal sealed class GroupFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) => GroupSettingRows.Of(configuration.Group);

    public override Offer Join(ServerParts server)
    {
        var (settings, state, outputs, time) = (server.Configuration.Group, server.State, server.Outputs, server.Time);
        var group = new GroupMember(
            settings, () => AnnouncedEndpoints.Of(settings, server.Settings), () => server.Configuration.Snapshots.Folder, server.Machine.EnvironmentOf(server.Poller, server.Log), time, server.Log);
        var transfer = new LeadershipTransfer(group, settings, state);
        var proxies = new ProxyConnections(server.Machine.Network, server.Poller, server.Sessions, outputs, settings, state, server.Holds);
        var longRequests = new LongRequests(group, settings, server.Propagation, state, server.Holds);
        var gate = new GroupGate(group, transfer, longRequests, new FollowerProxy(proxies, group, server), proxies, new FormerLeaderClients(outputs, state), server.Holds) { IsOn = true };
        var waits = new GroupBlockedClients(server.Blocked);
        var events = new SentinelEvents(group, server);
        var retries = new RetryTable();
        var section = new RaftSection(group, server.Held, proxies);
        server.Replication = new GroupReplication(server, group, gate, proxies, longRequests, waits, transfer, events);
        return new Offer
        {
            Commands =
            [
                .. CommandGroup.Generic.Of(new WaitCommand(group, waits).Rows),
                .. CommandGroup.Server.Of(new RoleCommand(group).Rows),
                .. CommandGroup.Cluster.Of(new ClusterCommands(group, server.Databases).Rows),
                .. group.IsOn ? CommandGroup.Cluster.Of(
                    [new FormationCommand(group, settings, waits, state).Row, new MembershipCommand(group).Row],
                    new OperatorCommands(group, settings, transfer, waits, section).Rows,
                    new SentinelCommands(group, events).Rows,
                    new OnceCommands(retries, server).Rows,
                    ReadsCommand.Rows,
                    new ProxyCommand(group).Rows) : [],
            ],
            Info = [new ReplicationSection(group, server.Identity).Section, section.Section, new InfoSection("Cluster", () => [("cluster_enabled", group.IsOn ? 1 : 0)])],
            Guard = group.IsOn ? gate : null,
            Open = () => Open(group, new GroupData(server, retries)),
            Tick = group.IsOn ? gate.Tick : null,
            Forget = group.IsOn ? gate.Forget : null,
        };
    }

    private static void Open(GroupMember group, GroupData data)
    {
        if (group.IsOn)
        {
            data.Follow();
            group.Open(data);
        }
    }
}
