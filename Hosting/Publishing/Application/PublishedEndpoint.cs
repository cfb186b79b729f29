using System.Net.Sockets;

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>An endpoint of a program where it is published.</summary>
/// <param name="Declared">The endpoint as the AppHost has it.</param>
/// <param name="Scheme">Such as <c>http</c>.</param>
/// <param name="Port">The port at which the program listens, and at which other programs call it.</param>
internal sealed record PublishedEndpoint(EndpointAnnotation Declared, string Scheme, int Port)
{
    /// <summary>The default port of a .NET program in a container.</summary>
    private const int DefaultPort = 8080;

    /// <summary>The port for callers from outside, or null when the endpoint is for the application alone.</summary>
    public int? PublicPort => Declared.IsExternal ? Given(Declared.Port) ?? Port : null;

    /// <summary>Whether the AppHost has chosen the port for callers from outside.</summary>
    public bool HasFixedPort => Given(Declared.Port) is not null;

    public bool IsHttp => Scheme is "http" or "https";

    public bool IsUdp => Declared.Protocol == ProtocolType.Udp;

    public bool HasLostTls => Scheme != Declared.UriScheme;

    public static PublishedEndpoint Of(EndpointReference reference) =>
        AllOf(reference.Resource).Single(endpoint => endpoint.Declared == reference.EndpointAnnotation);

    /// <summary>The endpoints of a resource. Each one without a port gets the next free one.</summary>
    public static IReadOnlyList<PublishedEndpoint> AllOf(IResource resource)
    {
        var declared = resource.Annotations.OfType<EndpointAnnotation>().ToArray();
        var isProject = resource.Annotations.OfType<IProjectMetadata>().Any();
        var ports = declared.ToDictionary(one => one, one => Given(one.TargetPort) ?? (isProject ? null : Given(one.Port)));

        // A published project has no certificate. It serves its usual HTTPS endpoint at the port of its first HTTP one.
        var plain = declared.Where(one => isProject && one.UriScheme == "https" && ports[one] is null).ToArray();
        var http = Array.Find(declared, one => one.UriScheme == "http" && one.IsExternal == plain.FirstOrDefault()?.IsExternal);
        var twin = http is null ? null : plain[0];
        foreach (var endpoint in declared.Where(one => one != twin))
        {
            ports[endpoint] ??= Enumerable.Range(DefaultPort, declared.Length).First(port => !ports.ContainsValue(port));
        }

        return
        [
            .. declared.Select(
                one => new PublishedEndpoint(one, plain.Contains(one) ? "http" : one.UriScheme, ports[one == twin ? http! : one]!.Value)),
        ];
    }

    /// <summary>The one endpoint that the ingress of a container app serves: a public one before others, then one of HTTP.</summary>
    public static PublishedEndpoint? MainOf(IEnumerable<PublishedEndpoint> endpoints) =>
        endpoints.Where(endpoint => !endpoint.IsUdp).MaxBy(endpoint => (endpoint.Declared.IsExternal, endpoint.IsHttp));

    /// <summary>Port 0 asks for any port.</summary>
    private static int? Given(int? port) => port is 0 ? null : port;
}
