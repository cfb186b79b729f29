namespace NodeAgent.Core.Settings;

/// <summary>Holds the settings of a node that an AppHost runs. All nodes share one IP address, so each has its own ports.</summary>
internal sealed record LocalSettings
{
    /// <summary>Gets the IP address that all nodes announce.</summary>
    public required string Host { get; init; }

    /// <summary>Gets the IP address on which the agent listens, or null for all addresses.</summary>
    public required string? ListenAddress { get; init; }

    /// <summary>Gets the ports on which this node listens. They differ from its announced ports if faults can be injected.</summary>
    public required LocalPorts DirectPorts { get; init; }

    /// <summary>Gets the announced ports of all nodes, keyed by node name.</summary>
    public required IReadOnlyDictionary<string, LocalPorts> Peers { get; init; }

    /// <summary>Gets the path at which the agent writes the server's configuration.</summary>
    public required string ConfigurationPath { get; init; }

    /// <summary>Gets the values that a deployed node reads from its environment. They include the secrets.</summary>
    public required IReadOnlyDictionary<string, string> Variables { get; init; }

    /// <summary>Returns the name of the node whose server announces a client port, or null if there is none.</summary>
    public string? FindNode(int port) => Peers.FirstOrDefault(peer => port == peer.Value.Server || port == peer.Value.SecondServer).Key;
}

/// <summary>Holds the ports of a local node's server and agent.</summary>
/// <param name="Server">The server's client port.</param>
/// <param name="Agent">The agent's port.</param>
/// <param name="SecondServer">The server's other client port if it has both a TLS and a non-TLS port; otherwise, 0.</param>
internal sealed record LocalPorts(int Server, int Agent, int SecondServer = 0);
