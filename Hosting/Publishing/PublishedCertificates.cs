using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Defines the secret parameters that hold the PEM files for published nodes. The values are Base64-encoded so that each fits on one line
/// of a .env file.
/// </summary>
internal sealed class PublishedCertificates(IDistributedApplicationBuilder builder, string topology)
{
    /// <summary>The directory where the agent writes the PEM files inside the container.</summary>
    public const string Directory = "/tmp/tls";

    private const string CaVariable = "TLS_AUTHORITY";

    /// <summary>Gets the certificate parameters, keyed by the environment variable that passes each one to the nodes.</summary>
    public Dictionary<string, ParameterResource> Secrets { get; } = new(StringComparer.Ordinal)
    {
        ["TLS_CERTIFICATE"] =
            CreateParameter(
                builder, $"{topology}-tls-certificate", $"The node certificate, issued for the host name {GetHostName(topology)}"),
        ["TLS_KEY"] = CreateParameter(builder, $"{topology}-tls-key", "The private key of the node certificate"),
        [CaVariable] = CreateParameter(builder, $"{topology}-tls-authority", "The CA certificates that nodes and apps trust"),
    };

    public ClientTls Client => new(GetHostName(topology), ReferenceExpression.Create($"{Secrets[CaVariable]}"));

    private static string GetHostName(string topology) => topology.ToLowerInvariant();

    private static ParameterResource CreateParameter(IDistributedApplicationBuilder builder, string name, string description)
    {
        var parameter = SecretParameter.Create(builder, name);
        parameter.Description = $"{description}. Provide a Base64-encoded PEM file on a single line.";
        return parameter;
    }
}
