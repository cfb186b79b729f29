using System.Net;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Channel;

/// <summary>Connects the core to the other agents, in both directions. It's used on the core's thread.</summary>
/// <param name="identity">This node's identity.</param>
/// <param name="getPort">Returns the port on which a node's agent listens.</param>
/// <param name="resolve">Looks up the addresses of a node.</param>
/// <param name="hints">The saved addresses, or null if only the results of lookups can be used.</param>
internal sealed class PeerNetwork(
    Identity identity, Func<string, int> getPort, Func<string, Task<IPAddress[]>> resolve, AddressHints? hints)
    : IDisposable
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, PeerLink> _links = [];
    private AgentListener? _listener;
    private IAgent? _agent;

    /// <summary>Starts to pass requests and events to the core.</summary>
    public void Start(IAgent agent, IPEndPoint endpoint)
    {
        _agent = agent;
        _listener = new(identity, agent, connection => GetLink(connection.Peer).OnIncoming(connection));
        _listener.Start(endpoint);
    }

    public Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout) => GetLink(node).AskAsync(request, timeout);

    public string? ExplainFailure(string node) => _links.GetValueOrDefault(node)?.Failure;

    /// <summary>Resolves a node's host name, or returns the cached addresses if the DNS lookup times out.</summary>
    /// <remarks>DNS takes precedence, because a cached address might have been reassigned to another container.</remarks>
    public async Task<IReadOnlyList<IPAddress>> LocateAsync(string node)
    {
        var lookup = resolve(node);
        return await Deadline.WaitAsync(lookup, LookupTimeout) ? await lookup : GetLink(node).Addresses;
    }

    /// <summary>Closes all connections as an exit of the process would.</summary>
    public void Dispose()
    {
        _listener?.Dispose();
        foreach (var link in _links.Values)
        {
            link.Dispose();
        }
    }

    private PeerLink GetLink(string node)
    {
        if (!_links.TryGetValue(node, out var link))
        {
            var addresses = new PeerAddresses(hints?.Get(node), () => resolve(node), address => hints?.Set(node, address));
            _links[node] = link = new(node, getPort(node), identity, addresses, name => _agent?.OnDisconnected(name));
        }

        return link;
    }
}
