using System.Net;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Channel;

/// <summary>Connects the core to the other agents, in both directions. It's used on the core's thread.</summary>
/// <param name="identity">This node's identity.</param>
/// <param name="port">The port on which the peers listen.</param>
/// <param name="resolve">Looks up the addresses of a node.</param>
/// <param name="hints">The saved addresses, or null if only the results of lookups can be used.</param>
internal sealed class PeerNetwork(Identity identity, int port, Func<string, Task<IPAddress[]>> resolve, AddressHints? hints) : IDisposable
{
    /// <summary>The time for a lookup or a connection to a machine that has just responded. It allows for one lost packet.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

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

    /// <inheritdoc cref="INodeHost.IsServingWithoutAgentAsync"/>
    /// <remarks>
    /// It looks up the name, because another container may have taken the address that the node had. A lookup that times out proves
    /// nothing, so it then tries the known addresses.
    /// </remarks>
    public async Task<bool> IsServingWithoutAgentAsync(string node, int serverPort)
    {
        if (ExplainFailure(node) is null)
        {
            return false;
        }

        var lookup = resolve(node);
        var addresses = await Deadline.WaitAsync(lookup, ProbeTimeout) ? await lookup : GetLink(node).Addresses;
        return (await Task.WhenAll(addresses.Select(address => Tcp.IsListeningAsync(address, serverPort, ProbeTimeout)))).Contains(true);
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
            _links[node] = link = new(node, port, identity, addresses, name => _agent?.OnDisconnected(name));
        }

        return link;
    }
}
