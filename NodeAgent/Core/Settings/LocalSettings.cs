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
}

/// <summary>Holds the ports of a local node's server and agent.</summary>
internal sealed record LocalPorts(int Server, int Agent);
