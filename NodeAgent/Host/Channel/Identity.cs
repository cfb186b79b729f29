using System.Net;
using System.Security.Cryptography;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Channel;

/// <summary>Describes this end of a connection between agents.</summary>
/// <param name="name">The name of the node, or <see cref="Operator"/>.</param>
/// <param name="secrets">The secrets from which the keys are derived.</param>
internal sealed class Identity(string name, NodeSecrets secrets)
{
    /// <summary>The name with which an operator's command connects.</summary>
    public const string Operator = "";

    public string Name => name;

    public NodeSecrets Secrets => secrets;

    /// <summary>Gets a random ID, from which peers can tell that the agent has restarted.</summary>
    public string Instance { get; } = RandomNumberGenerator.GetHexString(16);

    /// <summary>Gets or sets the address at which peers reach this node, or null if they must use its name.</summary>
    public IPAddress? Address { get; set; }
}
