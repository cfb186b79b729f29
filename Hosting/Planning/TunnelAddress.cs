using System.Net;
using System.Security.Cryptography;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Describes the published port at which the AppHost connects to a forwarder.</summary>
internal sealed class TunnelAddress(int port)
{
    /// <summary>The length of <see cref="Token"/>, which the forwarder requires.</summary>
    private const int TokenLength = 32;

    public int Port => port;

    /// <summary>Gets the secret that identifies the AppHost. Without it, any local process could receive a node's traffic.</summary>
    public string Token { get; } = RandomNumberGenerator.GetHexString(TokenLength);

    /// <summary>Gets the container engine's arguments that publish the port. An Aspire endpoint would appear in the dashboard.</summary>
    public string[] PublishArguments => ["--publish", $"{IPAddress.Loopback}:{port}:{port}"];
}
