using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Compose;

/// <summary>Assigns host ports to the external endpoints of all services and their replicas.</summary>
internal static class HostPorts
{
    /// <summary>Returns the Compose <c>ports</c> entries, such as <c>8080-8082:8080</c>, keyed by service name.</summary>
    /// <exception cref="DistributedApplicationException">No ports are available at or above an endpoint's requested port.</exception>
    public static ILookup<string, string> Assign(IEnumerable<PublishedService> services, PublicationLog log)
    {
        var taken = new HashSet<(int Port, bool IsUdp)>();
        var entries = new List<(string Service, string Text)>();

        // Assign explicitly requested ports first. Among those, start with the services that have the fewest replicas,
        // so that a port range doesn't take a port that another service requested.
        var requests = services.SelectMany(service => service.PublicEndpoints.Select(endpoint => (service, endpoint)))
            .OrderBy(request => request.endpoint.HasFixedPort ? request.service.Replicas : int.MaxValue);
        foreach (var (service, endpoint) in requests)
        {
            var name = endpoint.Declared.Name;
            var count = Math.Max(service.Replicas, 1);
            var first = endpoint.PublicPort!.Value;
            IEnumerable<(int, bool)> GetRange(int start) => Enumerable.Range(start, count).Select(port => (port, endpoint.IsUdp));
            while (taken.Overlaps(GetRange(first)))
            {
                first++;
            }

            var last = first + count - 1;
            if (last > ushort.MaxValue)
            {
                throw new DistributedApplicationException(
                    $"{service.Name}: not enough host ports are free at or above {endpoint.PublicPort}. "
                    + $"Use a lower port for the endpoint {name}.");
            }

            var ports = first == last ? $"{first}" : $"{first}-{last}";
            if (last != endpoint.PublicPort)
            {
                log.Warn(
                    service.Name,
                    $"The endpoint {name} uses host port {ports}, because containers can't share port {endpoint.PublicPort}.");
            }

            taken.UnionWith(GetRange(first));
            entries.Add((service.Name, $"{ports}:{endpoint.Port}{(endpoint.IsUdp ? "/udp" : string.Empty)}"));
        }

        return entries.ToLookup(entry => entry.Service, entry => entry.Text, StringComparer.Ordinal);
    }
}
