using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Observation;

/// <summary>Holds what a node's server and agent have reported.</summary>
/// <param name="Report">The server's report.</param>
/// <param name="Myself">The server's own entry in its view.</param>
/// <param name="Agent">The agent's status, or null if it didn't reply.</param>
internal sealed record ClusterServer(ClusterNodeReport Report, ClusterNode Myself, NodeStatus? Agent)
{
    private static readonly RedisCommand[] Queries =
        [ClusterNodeReport.InfoCommand, ClusterNodesReply.Command, RedisCommand.Create("INFO", "replication")];

    public string? Name => Agent?.Name ?? Myself.HostName;

    public RedisEndpoint Endpoint => Report.Endpoint;

    /// <summary>Returns the server's address. If its agent didn't reply, the TLS port comes from the settings.</summary>
    public NodeAddress GetAddress(AgentSettings settings) =>
        Agent?.Address ?? new(Endpoint.Host, "", Endpoint.Port, Myself.BusPort, settings.GetPeerTlsPort(Endpoint.Port));

    /// <summary>Queries the server of an agent. Returns null if it doesn't respond or is still loading.</summary>
    public static Task<ClusterServer?> ReadAsync(INodeHost host, NodeStatus agent) =>
        ReadAsync(host, new(agent.Address.Host, agent.Address.Port), agent, Node.ReplyTimeout);

    /// <inheritdoc cref="ReadAsync(INodeHost, NodeStatus)"/>
    public static async Task<ClusterServer?> ReadAsync(INodeHost host, RedisEndpoint endpoint, NodeStatus? agent, TimeSpan timeout)
    {
        if (await host.SendAsync(endpoint, Queries, timeout) is not [{ IsError: false } info, { IsError: false } view, var replication]
            || replication.IsError)
        {
            return null;
        }

        var report = new ClusterNodeReport(
            endpoint,
            InfoReply.Parse(info.AsString()),
            host.ParseView(view.AsString(), endpoint),
            RoleReply.ParseInfo(replication.AsString()),
            null);
        return report is { Myself: { } myself, Role: not null } ? new(report, myself, agent) : null;
    }

    /// <summary>Returns the name of the file in which a server saves its view of the cluster.</summary>
    public static string GetFileName(ServerSettings settings) => settings.Get("cluster-config-file") ?? "nodes.conf";

    /// <summary>Reads this node's entry from its saved cluster configuration. Returns null if the node wasn't a master.</summary>
    public static (bool HasSlots, long Epoch)? ReadSavedMaster(Node node) =>
        node.Host.Files.Read(GetFileName(node.ServerSettings))?.Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(fields => fields is [_, _, var flags, ..] && flags.StartsWith("myself,master", StringComparison.Ordinal))
            is [_, _, _, _, _, _, var epoch, _, .. var slots]
            ? (slots.Length > 0, long.TryParse(epoch, out var number) ? number : 0)
            : null;

    /// <summary>Creates the command that introduces a node. If the bus uses TLS, Redis expects the TLS port.</summary>
    public static RedisCommand CreateMeet(NodeAddress address) =>
        RedisCommand.Create("CLUSTER", "MEET", address.Host, address.PeerTlsPort > 0 ? address.PeerTlsPort : address.Port, address.BusPort);

    public static RedisCommand CreateAddSlots(IEnumerable<SlotRange> ranges) =>
        RedisCommand.Create("CLUSTER", ["ADDSLOTSRANGE", .. ranges.SelectMany(range => new RedisArgument[] { range.First, range.Last })]);

    /// <summary>Returns whether this server has completed its handshake with another one, at that server's current address.</summary>
    public bool Knows(ClusterServer other) => other.Myself.Id == Myself.Id
        || Report.Nodes.Any(entry => entry.Id == other.Myself.Id && entry.Endpoint == other.Endpoint);

    /// <summary>Runs commands on the server, and returns the first error, or null if there is none.</summary>
    public async Task<string?> RunAsync(INodeHost host, params RedisCommand[] commands) =>
        await host.SendAsync(Endpoint, commands, Node.ReplyTimeout) is not { } replies
            ? $"{Name} didn't respond"
            : replies.Where(reply => reply.IsError).Select(reply => reply.AsString()).FirstOrDefault();
}
