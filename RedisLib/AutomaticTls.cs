using Microsoft.Extensions.Configuration;

namespace RedisLib;

/// <summary>
/// The details of a topology for which an AppHost turned TLS on by itself, because the machine has a trusted developer certificate.
/// The app's own TLS settings were written for other servers, so they must not prevent it from connecting to this one.
/// </summary>
/// <param name="Authority">The certificate of the nodes, in Base64.</param>
/// <param name="PlaintextEndpoints">The non-TLS ports, which the nodes keep open next to their TLS ports.</param>
internal sealed record AutomaticTls(string Authority, IReadOnlyList<RedisEndpoint> PlaintextEndpoints)
{
    /// <summary>
    /// Detects automatic TLS from the variables of a reference: the connection string uses TLS, but <c>NAME_URI</c> and
    /// <c>NAME_ENDPOINTS</c> name non-TLS ports on the same hosts. Returns null for any other connection string.
    /// </summary>
    /// <param name="configuration">The app's configuration.</param>
    /// <param name="prefix">The <c>NAME</c> in the names of the variables.</param>
    /// <param name="options">The parsed connection string.</param>
    public static AutomaticTls? Find(IConfiguration configuration, string prefix, RedisOptions options)
    {
        if (options.Tls is null
            || Variable("TLSAUTHORITY") is not { Length: > 0 } authority
            || Variable("URI")?.StartsWith("redis://", StringComparison.Ordinal) != true)
        {
            return null;
        }

        var endpoints = Array.ConvertAll(
            Variable("ENDPOINTS")?.Split(',') ?? [], text => RedisEndpoint.TryParse(text, out var endpoint) ? endpoint : default);
        return endpoints.Select(one => one.Host).SequenceEqual(options.Endpoints.Select(one => one.Host), StringComparer.Ordinal)
            ? new(authority, endpoints)
            : null;

        string? Variable(string name) => SettingText.Clean(configuration[$"{prefix}_{name}"]);
    }

    /// <summary>Connects with the reference's own host name and certificate, or to the non-TLS ports if the app turned TLS off.</summary>
    public RedisOptions ApplyTo(RedisOptions options, bool usesTls) => usesTls
        ? options with { Tls = options.Tls! with { Authority = Authority } }
        : options with { Tls = null, Endpoints = PlaintextEndpoints };
}
