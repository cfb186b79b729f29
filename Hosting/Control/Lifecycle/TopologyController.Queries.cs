using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that report the state and the addresses of the nodes.</content></summary>
internal sealed partial class TopologyController
{
    public NodeDescription? GetNodeDescription(string node) =>
        Description is { } description && _dashboard.GetEndpoint(node) is { } endpoint
            ? description.Nodes.FirstOrDefault(one => one.Endpoint == endpoint)
                ?? new NodeDescription(
                    endpoint, NodeRole.Unknown, MasterEndpoint: null, Slots: [], "The node is unknown to the rest of the topology.")
            : null;

    /// <summary>Returns a node's own latest report, or null if the topology hasn't started.</summary>
    public NodeSnapshot? GetNodeSnapshot(string node) => _dashboard.GetEndpoint(node) is { } endpoint ? Observer.GetNode(endpoint) : null;

    /// <summary>Queries the nodes now, and returns the newest observation.</summary>
    /// <exception cref="RedisUnavailableException">The topology isn't formed yet.</exception>
    public Task<TopologyDescription> PollAsync(CancellationToken cancellationToken) =>
        Description is null ? throw NotFormed() : Observer.PollAsync(cancellationToken);

    /// <summary>Waits until an observation of the topology satisfies a condition. Returns false if the timeout elapses first.</summary>
    public async Task<bool> WaitForStateAsync(
        Func<TopologyDescription, bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var expired = new CancellationTokenSource(timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expired.Token, cancellationToken);
        try
        {
            // Start a new poll, because the current observation and any poll in progress may predate the caller's change.
            var next = Description is null ? Observer.NextAsync(PollInterval, either.Token) : Observer.PollAsync(either.Token);
            while (!condition(await next.ConfigureAwait(false)))
            {
                next = Observer.NextAsync(PollInterval, either.Token);
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    public async Task<NodeConnectionOptions> GetConnectionOptionsAsync(
        string node, TimeSpan timeout, CancellationToken cancellationToken) =>
        new()
        {
            Endpoint = GetEndpoint(node),
            ConnectTo = GetDirectAddress(node).Endpoint,
            Password = await _configurator.GetPasswordAsync(cancellationToken).ConfigureAwait(false),
            Tls = _plan.Tls?.Client,
            ConnectTimeout = timeout,
            CommandTimeout = timeout,
            TopologyName = _plan.Name,
            Mode = _plan.Resource.Mode,
        };

    /// <summary>Sends a command to one node over a temporary connection.</summary>
    /// <exception cref="RedisException">The command failed.</exception>
    public async Task<RespValue> ExecuteAsync(string node, RedisCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var connection = new NodeConnection(await GetConnectionOptionsAsync(node, timeout, cancellationToken).ConfigureAwait(false));
        await using (connection.ConfigureAwait(false))
        {
            await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
            return await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a command to one node over a temporary connection. A failure is returned instead of being thrown.</summary>
    public async Task<NodeReply> QueryAsync(string node, RedisCommand command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return new NodeReply(node, await ExecuteAsync(node, command, timeout, cancellationToken).ConfigureAwait(false), "");
        }
        catch (RedisException exception)
        {
            return new NodeReply(node, null, ReplaceAddresses(exception.Message));
        }
    }

    /// <summary>Replaces the node addresses in a string with resource names.</summary>
    public string ReplaceAddresses(string text) => NodeStatus.ReplaceAddresses(text, _dashboard.Names);

    /// <summary>
    /// Returns the name of the node at an endpoint, or the address itself if the endpoint doesn't belong to this topology.
    /// </summary>
    public string GetName(RedisEndpoint endpoint) => NodeStatus.GetName(endpoint, _dashboard.Names);

    public RedisEndpoint GetEndpoint(string node) => GetEndpoint(Find(node));

    /// <inheritdoc cref="NodeConfigurator.GetDirectAddress"/>
    public NodeAddress GetDirectAddress(string node) => _configurator.GetDirectAddress(Find(node));

    private IRedisNodeResource Find(string node) => _plan.Nodes.Concat(_plan.DrillServers).First(one => one.Name == node);

    private RedisEndpoint GetEndpoint(IRedisNodeResource node) => _configurator.GetAddress(node).Endpoint;

    private TopologyWatcher Formed => Description is null ? throw NotFormed() : _watcher;

    private RedisUnavailableException NotFormed() =>
        new($"{_plan.Name} is not formed yet.", TopologyWatcher.Interval, mayHaveBeenApplied: false);
}
