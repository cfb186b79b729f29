using System.Security.Cryptography;
using System.Text;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Host.Common;

/// <summary>Reads and validates the secrets in the container's environment.</summary>
internal sealed class NodeSecrets
{
    private readonly Func<string, string?> _environment;

    /// <summary>Reads the password and the node secret.</summary>
    /// <exception cref="StartException">A secret is missing or invalid.</exception>
    public NodeSecrets(Func<string, string?> environment)
    {
        _environment = environment;
        Password = environment("REDIS_PASSWORD") is null ? null : Read("REDIS_PASSWORD");
        NodeSecret = Read("PEER_SECRET");
    }

    public string? Password { get; }

    public string NodeSecret { get; }

    /// <summary>Returns a secret without its trailing line breaks, which <c>echo</c> and editors often add.</summary>
    /// <exception cref="StartException">The secret is missing or invalid. An empty password would let any client connect.</exception>
    public string Read(string variable) => _environment(variable)?.TrimEnd('\r', '\n') switch
    {
        null or "" => throw new StartException($"{variable} is empty. Fill in all values in the published .env files."),
        var value when value.AsSpan().ContainsAny('\r', '\n') =>
            throw new StartException($"{variable} contains a line break. Use a single-line value."),
        var value => value,
    };

    /// <summary>Derives a 256-bit key from the node secret.</summary>
    public byte[] DeriveKey(string purpose, byte[]? salt = null) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(NodeSecret), 32, salt, Encoding.UTF8.GetBytes(purpose));

    /// <summary>Derives a password. Its prefix separates it from the keys that never leave the agent.</summary>
    public string DeriveText(string purpose) => Convert.ToHexStringLower(DeriveKey("text\n" + purpose));
}
