using System.Net;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Channel;
using NodeAgent.Host.Common;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.Files;
using AgentShape = NodeAgent.Core.Settings.TopologyShape;

namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Sends requests to the agents of a topology. It connects to their direct ports, which injected faults don't affect.</summary>
/// <remarks>Every request has the topology's current members, because that's how the agents learn of a resize.</remarks>
internal sealed class AgentClient(TopologyPlan plan, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The timeout for a command. It exceeds the agent's own limit for every command.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(35);

    /// <summary>How long to contact a starting node frequently. After that, it gets the shape with the next poll.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The thread on which the connections of all topologies run, because the agent's channel isn't thread-safe.</summary>
    private static readonly EventLoop Loop = new("Node agents");

    private readonly Dictionary<string, PeerLink> _links = new(StringComparer.Ordinal);
    private readonly Lazy<string> _secret = new(() => PersistentKeys.GetNodeSecret(plan.IsPersistent ? plan.Directory.Path : null));
    private volatile ResizeRequest _request = new(new([], [], Shards: null), Id: "");
    private bool _isDisposed;

    /// <summary>Gets the secret with which the agents authenticate each other and the AppHost.</summary>
    public string Secret => _secret.Value;

    /// <summary>Gets or sets a function that returns the origin of a node's data, in case the node has no record of it.</summary>
    public Func<string, EarlierCopy?> GetEarlierCopy { get; set; } = _ => null;

    /// <summary>Gets the name of the data node that coordinates a resize.</summary>
    public string Coordinator => plan.DataNodes.First(_request.GetFilter(plan.Membership)).Name;

    /// <summary>Sets the resize that the agents apply before the topology's member list is updated.</summary>
    /// <param name="resize">The resize, or null to return to the members and stop moving slots.</param>
    /// <returns>The ID under which the agents report the progress of the slot moves.</returns>
    public string Request(PendingResize? resize) => (_request = new(resize ?? new([], [], Shards: null), $"{Guid.NewGuid():N}")).Id;

    /// <summary>Returns the status of a node, or null if its agent doesn't reply.</summary>
    public Task<NodeStatus?> AskAsync(string node) => SendAsync(node, new(RequestKind.Status, node), StatusTimeout);

    /// <summary>Runs an operator's command on a node. Canceling ends only the wait.</summary>
    public async Task<CommandResult> RunAsync(string node, string[] command, CancellationToken cancellationToken)
    {
        var reply = SendAsync(node, new(RequestKind.Command, node) { Command = command }, CommandTimeout);
        return (await reply.WaitAsync(cancellationToken).ConfigureAwait(false))?.Result
            ?? new(false, $"the agent of {node} didn't reply, and the command may still take effect. See that node's console log");
    }

    /// <summary>Sends the shape to a starting node as soon as its agent listens. The agent starts its server only after that.</summary>
    public async Task GreetAsync(string node, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested && time.GetElapsedTime(start) < StartTimeout
            && await AskAsync(node).ConfigureAwait(false) is null or { IsStopping: true })
        {
            await Task.Delay(StartInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync() => await CallAsync(() =>
    {
        _links.Values.ToList().ForEach(link => link.Dispose());
        return Task.FromResult(_isDisposed = true);
    }).ConfigureAwait(false);

    /// <summary>Runs a function on <see cref="Loop"/>, and leaves that thread before the caller continues.</summary>
    private static async Task<T> CallAsync<T>(Func<Task<T>> function) =>
        await Loop.RunAsync(function).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    private Task<NodeStatus?> SendAsync(string node, Request request, TimeSpan timeout)
    {
        var identity = new Identity(Identity.Operator, new(variable => variable == "PEER_SECRET" ? Secret : null));
        return CallAsync(() => _isDisposed ? Task.FromResult<NodeStatus?>(null) : GetLink(node, identity)
            .AskAsync(request with { Shape = $"{GetShape()}", EarlierCopy = GetEarlierCopy(node) }, timeout));
    }

    private PeerLink GetLink(string node, Identity identity)
    {
        if (!_links.TryGetValue(node, out var link))
        {
            var addresses = new PeerAddresses(plan.DirectAddress, () => Task.FromResult<IPAddress[]>([]), _ => { });
            _links[node] = link = new(node, plan.GetDirectPorts(node).AgentPort!.Value, identity, addresses, _ => { });
        }

        return link;
    }

    private AgentShape GetShape()
    {
        var request = _request;
        var isMember = plan.DataNodes.Select(request.GetFilter(plan.Membership)).ToList();
        var count = isMember.LastIndexOf(true) + 1;
        var skipped = string.Join(',', Enumerable.Range(1, count).Where(number => !isMember[number - 1]));
        return new(count, plan.Sentinels.Count, ReplicasPerShard: plan.Shape.HasBus ? plan.Resource.AsyncReplicasPerMaster : 0)
        {
            Skipped = skipped.Length > 0 ? skipped : null,
            SlotMove = request.Resize.Shards is { } shards ? new(shards, request.Id) : null,
        };
    }

    private sealed record ResizeRequest(PendingResize Resize, string Id)
    {
        /// <summary>Returns a function that tests whether a node is a member after the resize.</summary>
        public Func<IRedisNodeResource, bool> GetFilter(Membership membership) =>
            node => (membership.Includes(node.Name) || Resize.Joining.Contains(node.Name)) && !Resize.Leaving.Contains(node.Name);
    }
}
