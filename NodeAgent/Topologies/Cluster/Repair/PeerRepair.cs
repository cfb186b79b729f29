using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace NodeAgent.Topologies.Cluster.Repair;

/// <summary>Reconnects the server to peers whose address has changed. It sends nothing while the server's view is healthy.</summary>
internal sealed class PeerRepair(Node node)
{
    /// <summary>The time for gossip to bring the name of a new peer. Without it, all new nodes would query each other.</summary>
    private static readonly TimeSpan GossipTime = TimeSpan.FromSeconds(10);

    private IReadOnlyList<ClusterNode> _previous = [];
    private TimeSpan _lastComplete = node.Now;
    private (string Id, RedisEndpoint? Endpoint)? _verifiedMaster;
    private bool? _needsTlsPort;

    /// <summary>Turns TLS on for replication if the bus has it on Redis 7.0, whose replicas then use the master's TLS port.</summary>
    public async Task ConfigureReplicationAsync()
    {
        if (_needsTlsPort is null && node.Settings.PeerTlsPort != 0
            && await node.QueryAsync(RedisCommand.Create("INFO", "server")) is { } reply)
        {
            var isNeeded = reply.AsString().Contains("redis_version:7.0.", StringComparison.Ordinal);
            var isDone = !isNeeded || await node.RunAsync(RedisCommand.Create("CONFIG", "SET", "tls-replication", "yes"));
            _needsTlsPort = isDone ? isNeeded : null;
        }
    }

    /// <summary>Sends <c>CLUSTER MEET</c> for each member that the server isn't connected to at the member's current address.</summary>
    public async Task MeetAsync(IReadOnlyList<ClusterNode> view)
    {
        var previous = _previous;
        _previous = view;

        // A link to an address that drops packets counts as connected, so an unanswered ping is the first sign of a move.
        bool IsConnected(ClusterNode entry) => entry.IsHealthy
            && !(entry.IsPingPending && previous.Any(old => old.IsPingPending && old.Id == entry.Id));
        var peers = node.Servers.Where(name => name != node.Name && !view.Any(entry => entry.HostName == name && IsConnected(entry)))
            .ToList();
        bool IsNew(string name) => !view.Any(entry => entry.HostName == name);

        // The coordinator introduces a node that knows no other, after it has given that node an epoch.
        _lastComplete = view.Count == 1 || !peers.Exists(IsNew) ? node.Now : _lastComplete;
        peers.RemoveAll(name => IsNew(name) && node.Now - _lastComplete < GossipTime);
        if (peers.Count == 0)
        {
            return;
        }

        var agents = await node.Peers.AskAsync(peers, node.CreateRequest());
        RedisCommand[] commands =
        [
            .. agents.Where(agent => !view.Any(entry => entry.HostName == agent.Name && entry.IsHealthy
                    && entry.Endpoint?.Host == agent.Address.Host && entry.BusPort == agent.Address.BusPort))
                .Select(agent => ClusterServer.CreateMeet(agent.Address)),
        ];
        if (commands.Length > 0)
        {
            await node.SendAsync(commands);
        }
    }

    /// <summary>Attaches a replica again if its master has moved. One that learns of a move by gossip keeps the old address.</summary>
    public async Task FollowMasterAsync(IReadOnlyList<ClusterNode> view, ClusterNode myself)
    {
        if (view.FirstOrDefault(entry => entry.Id == myself.MasterId) is not { IsHealthy: true, Endpoint: { } endpoint } master)
        {
            _verifiedMaster = null;
            return;
        }

        if (_verifiedMaster == (master.Id, endpoint) || await node.QueryAsync(RedisCommand.Create("INFO", "replication")) is not { } reply
            || RoleReply.ParseInfo(reply.AsString())?.Master is not { } current)
        {
            return;
        }

        // A master's port changes too if its bus didn't use TLS before, or if it's a local node.
        if (current.Host == endpoint.Host
            && (current.Port == node.Settings.GetPeerTlsPort(endpoint.Port) || (current.Port == endpoint.Port && _needsTlsPort != true)))
        {
            _verifiedMaster = (master.Id, endpoint);
        }
        else if (await ClusterServer.ReadAsync(node.Host, node.Endpoint, agent: null, Node.ReplyTimeout) is { } server
            && server.Myself.MasterId == master.Id && server.Report.Role!.Master == current)
        {
            // The view can be a second old, so the check above confirms that the replica hasn't been given another master.
            node.Host.Log($"replicating from {master.HostName} at its new address, {endpoint}");
            await node.RunAsync(RedisCommand.Create("CLUSTER", "REPLICATE", master.Id));
        }
    }
}
