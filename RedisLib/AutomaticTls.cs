using Microsoft.Extensions.Configuration;

namespace RedisLib;

/// <summary>
/// Describes a topology for which the AppHost enabled TLS automatically because the machine has a trusted developer certificate. The app's
/// own TLS settings are meant for other servers, so they must not prevent the app from connecting to this topology.
/// </summary>
/// <param name="Authority">The Base64-encoded certificate of the nodes.</param>
/// <param name="PlaintextEndpoints">The non-TLS endpoints, which the nodes keep open in addition to their TLS endpoints.</param>
internal sealed record AutomaticTls(string Authority, IReadOnlyList<RedisEndpoint> PlaintextEndpoints)
{
    /// <summary>
    /// Detects automatic TLS from the environment variables of a resource reference. TLS is automatic if the connection string uses TLS
    /// while <c>NAME_URI</c> and <c>NAME_ENDPOINTS</c> specify non-TLS ports on the same hosts.
    /// </summary>
    /// <param name="configuration">The app's configuration.</param>
    /// <param name="prefix">The <c>NAME</c> prefix of the environment variables.</param>
    /// <param name="options">The parsed connection string.</param>
    /// <returns>The automatic TLS settings, or null if TLS was not enabled automatically.</returns>
    public static AutomaticTls? Find(IConfiguration configuration, string prefix, RedisOptions options)
    {
        if (options.Tls is null
            || GetVariable("TLSAUTHORITY") is not { Length: > 0 } authority
            || GetVariable("URI")?.StartsWith("redis://", StringComparison.Ordinal) != true)
        {
            return null;
        }

        var endpoints = Array.ConvertAll(
            GetVariable("ENDPOINTS")?.Split(',') ?? [], text => RedisEndpoint.TryParse(text, out var endpoint) ? endpoint : default);
        return endpoints.Select(endpoint => endpoint.Host)
            .SequenceEqual(options.Endpoints.Select(endpoint => endpoint.Host), StringComparer.Ordinal)
            ? new(authority, endpoints)
            : null;

        string? GetVariable(string name) => SettingText.Clean(configuration[$"{prefix}_{name}"]);
    }

    /// <summary>Returns options that trust the topology's certificate, or that use the non-TLS ports if the app has disabled TLS.</summary>
    public RedisOptions ApplyTo(RedisOptions options, bool usesTls) => usesTls
        ? options with { Tls = options.Tls! with { Authority = Authority } }
        : options with { Tls = null, Endpoints = PlaintextEndpoints };
}
