using System.Net.Sockets;

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>Represents an endpoint of a published service.</summary>
/// <param name="Declared">The endpoint as declared in the AppHost.</param>
/// <param name="Scheme">The URI scheme, such as <c>http</c>.</param>
/// <param name="Port">The port that the service listens on and that other services connect to.</param>
internal sealed record PublishedEndpoint(EndpointAnnotation Declared, string Scheme, int Port)
{
    /// <summary>The default port for .NET apps in containers.</summary>
    private const int DefaultPort = 8080;

    /// <summary>Gets the port for external clients, or null if the endpoint is internal.</summary>
    public int? PublicPort => Declared.IsExternal ? NullIfZero(Declared.Port) ?? Port : null;

    /// <summary>Gets a value indicating whether the AppHost specifies the external port explicitly.</summary>
    public bool HasFixedPort => NullIfZero(Declared.Port) is not null;

    public bool IsHttp => Scheme is "http" or "https";

    public bool IsUdp => Declared.Protocol == ProtocolType.Udp;

    public bool IsTlsRemoved => Scheme != Declared.UriScheme;

    public static PublishedEndpoint From(EndpointReference reference) =>
        GetAll(reference.Resource).Single(endpoint => endpoint.Declared == reference.EndpointAnnotation);

    /// <summary>
    /// Returns the published endpoints of a resource. An endpoint without a target port gets the next free port. A container uses its host
    /// port if it has one, and a project's default HTTPS endpoint shares its HTTP port.
    /// </summary>
    public static IReadOnlyList<PublishedEndpoint> GetAll(IResource resource)
    {
        var declared = resource.Annotations.OfType<EndpointAnnotation>().ToArray();
        var isProject = resource.Annotations.OfType<IProjectMetadata>().Any();
        var ports = declared.ToDictionary(one => one, one => NullIfZero(one.TargetPort) ?? (isProject ? null : NullIfZero(one.Port)));

        // A published project has no certificate, so its default HTTPS endpoint is served over HTTP, on the port of its first HTTP
        // endpoint.
        var plain = declared.Where(one => isProject && one.UriScheme == "https" && ports[one] is null).ToArray();
        var http = Array.Find(declared, one => one.UriScheme == "http" && one.IsExternal == plain.FirstOrDefault()?.IsExternal);
        var sharedEndpoint = http is null ? null : plain[0];
        foreach (var endpoint in declared.Where(one => one != sharedEndpoint))
        {
            ports[endpoint] ??= Enumerable.Range(DefaultPort, declared.Length).First(port => !ports.ContainsValue(port));
        }

        return
        [
            .. declared.Select(
                one => new PublishedEndpoint(
                    one, plain.Contains(one) ? "http" : one.UriScheme, ports[one == sharedEndpoint ? http! : one]!.Value)),
        ];
    }

    /// <summary>Selects the endpoint for a container app's ingress, preferring external endpoints and then HTTP endpoints.</summary>
    public static PublishedEndpoint? GetIngress(IEnumerable<PublishedEndpoint> endpoints) =>
        endpoints.Where(endpoint => !endpoint.IsUdp).MaxBy(endpoint => (endpoint.Declared.IsExternal, endpoint.IsHttp));

    /// <summary>Returns null for port 0, which means that any port can be used.</summary>
    private static int? NullIfZero(int? port) => port is 0 ? null : port;
}
