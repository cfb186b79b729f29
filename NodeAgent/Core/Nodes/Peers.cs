using NodeAgent.Core.Messages;

namespace NodeAgent.Core.Nodes;

/// <summary>Sends requests to other agents, and avoids waiting for those that didn't reply the last time.</summary>
internal sealed class Peers(Node node)
{
    /// <summary>The time to wait for a node whose last request failed. A later reply gives it the full timeout again.</summary>
    private static readonly TimeSpan SuspectTimeout = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<string> _suspects = [];

    /// <summary>Records whether a node is likely to reply.</summary>
    public void SetReachable(string name, bool isReachable) => _ = isReachable ? _suspects.Remove(name) : _suspects.Add(name);

    /// <summary>Sends a request to another node, and returns the reply, or null if there is none.</summary>
    public async Task<NodeStatus?> AskAsync(string name, Request request, TimeSpan? timeout = null)
    {
        var reply = await node.Host.AskAsync(name, request, timeout ?? Node.ReplyTimeout);
        SetReachable(name, reply is not null);
        return reply;
    }

    /// <summary>Sends a request to several nodes at once, and returns the replies that arrive in time. This node is skipped.</summary>
    public async Task<List<NodeStatus>> AskAsync(IEnumerable<string> names, Request request, TimeSpan? timeout = null)
    {
        var asked = names.Distinct().Where(name => name != node.Name)
            .Select(name => (IsSuspect: _suspects.Contains(name), Reply: AskAsync(name, request, timeout))).ToList();
        var suspects = node.Changed.WaitAsync(Task.WhenAll(asked.Where(one => one.IsSuspect).Select(one => one.Reply)), SuspectTimeout);
        await Task.WhenAll(asked.Where(one => !one.IsSuspect).Select(one => (Task)one.Reply).Append(suspects));
        List<NodeStatus> replies = [];
        foreach (var (_, reply) in asked)
        {
            if (reply.IsCompleted && await reply is { } status)
            {
                replies.Add(status);
            }
        }

        return replies;
    }

    /// <summary>Returns the names of nodes that didn't reply, with any advice that the host has about them.</summary>
    public string Describe(IEnumerable<string> names) => string.Join(
        ", ", names.Select(name => node.Host.ExplainFailure(name) is { } advice ? $"{name} ({advice})" : name));
}
