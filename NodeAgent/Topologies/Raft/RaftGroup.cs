using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Modes.Raft;

namespace NodeAgent.Topologies.Raft;

/// <summary>Holds a node's view of its Raft group.</summary>
internal sealed record RaftView(string Name, NodeAddress Address, RaftInfoReply Info, long LastIndex, bool IsRepairing);

/// <summary>Observes and changes a Raft group. Each agent talks only to its own server, so the nodes' passwords can differ.</summary>
internal sealed class RaftGroup(Node node)
{
    /// <summary>The time for a leadership transfer or a membership change, each of which takes a few round trips.</summary>
    public static readonly TimeSpan ChangeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time for the server to reply while another agent waits. It leaves time for the agent's own reply.</summary>
    private static readonly TimeSpan InfoTimeout = Node.ReplyTimeout / 2;

    private readonly Dictionary<string, string> _namesByHost = [];

    /// <summary>Returns the current reply of this node's server to <c>RAFT.INFO</c>, or null if there is none.</summary>
    public async Task<string?> ReadInfoAsync() =>
        node.IsServerRunning && await node.Host.SendAsync([RaftInfoReply.Command], InfoTimeout) is [{ IsError: false } reply]
            ? reply.AsString()
            : null;

    /// <summary>Returns the views of the nodes whose servers reply, which can include this node.</summary>
    public async Task<List<RaftView>> SurveyAsync(IReadOnlyList<string> names)
    {
        var replies = await node.Peers.AskAsync(names, node.CreateRequest());
        if (names.Contains(node.Name))
        {
            replies.Add(new(node.Name, node.Host.Address) { RaftInfo = await ReadInfoAsync() });
        }

        List<RaftView> views = [];
        foreach (var reply in replies)
        {
            _namesByHost[reply.Address.Name] = reply.Name;
            if (reply.RaftInfo is { } text)
            {
                var fields = InfoReply.Parse(text);
                var isRepairing = fields.GetValueOrDefault("raft_is_repairing") == "yes";
                views.Add(new(reply.Name, reply.Address, RaftInfoReply.Parse(text), fields.GetNumber("raft_current_index"), isRepairing));
            }
        }

        return views;
    }

    /// <summary>Returns the leader with the highest term, because a deposed leader may not know that it was replaced.</summary>
    public static RaftView? FindLeader(List<RaftView> views) => views.Where(view => view.Info.IsLeader).MaxBy(view => view.Info.Term);

    /// <summary>Returns the name of a member's node, or null if its host doesn't belong to this topology.</summary>
    public string? GetName(RaftPeer? member)
    {
        if (member?.Client is not { Host: var host, Port: var port })
        {
            return null;
        }

        // Local nodes share one host.
        if (node.Settings.Local is { } local)
        {
            return local.FindNode(port);
        }

        if (_namesByHost.TryGetValue(host, out var known))
        {
            return known;
        }

        var (name, prefix) = (node.Host.RemoveHostSuffix(host), $"{node.Settings.Topology}-");
        var isNode = name.Length > prefix.Length && name.StartsWith(prefix, StringComparison.Ordinal)
            && name[prefix.Length..].All(char.IsAsciiDigit);
        return isNode ? name : null;
    }

    public RaftPeer? FindMember(RaftInfoReply info, string name) => info.Peers.FirstOrDefault(member => GetName(member) == name);

    /// <summary>Asks the leader's agent to remove a member or to transfer leadership to it.</summary>
    public async Task<CommandResult> ChangeAsync(string leader, RequestKind kind, long member)
    {
        var request = node.CreateRequest(kind) with { Member = member };
        var result = leader == node.Name
            ? await HandleAsync(request)
            : (await node.Peers.AskAsync(leader, request, ChangeTimeout + Node.ReplyTimeout))?.Result;
        return result ?? new(false, $"{leader} didn't reply");
    }

    /// <summary>Makes the change that a request asks for. Returns null if it asks for none.</summary>
    public async Task<CommandResult?> HandleAsync(Request request) => request.Kind switch
    {
        RequestKind.RemoveMember => await RunAsync(RedisCommand.Create("RAFT.NODE", "REMOVE", request.Member), ChangeTimeout),
        RequestKind.TransferLeadership => await RunAsync(RedisCommand.Create("RAFT.TRANSFER_LEADER", request.Member), ChangeTimeout),
        _ => null,
    };

    /// <summary>Sends a slow command to this node's server. It uses another connection, so that polling continues.</summary>
    public async Task<CommandResult> RunAsync(RedisCommand command, TimeSpan timeout) =>
        await node.Host.SendAsync(node.Endpoint, [command], timeout) is [var reply]
            ? new(!reply.IsError, reply.AsString())
            : new(false, $"the server of {node.Name} didn't reply to {command.Name}");
}
