using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Encryption;

namespace RedisTopologies.Hosting.Planning;

/// <summary>
/// Builds the connection string and connection properties of a topology as expressions that Aspire resolves for each app's network.
/// </summary>
internal static class ConnectionExpressions
{
    public static ReferenceExpression ConnectionString(RedisTopologyResource topology, TopologyUser? user = null) =>
        DeferIfPending(topology, () => BuildConnectionString(topology, user));

    /// <summary>
    /// Returns the connection properties that <c>WithReference</c> injects as environment variables, such as <c>NAME_HOST</c> and
    /// <c>NAME_URI</c>.
    /// </summary>
    /// <param name="topology">The topology.</param>
    /// <param name="user">The user to connect as, or null for the default user.</param>
    /// <param name="forHandle">Whether the reference is to the <see cref="RedisResource"/> that represents the topology.</param>
    public static IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties(
        RedisTopologyResource topology, TopologyUser? user = null, bool forHandle = false) => IsPending(topology)
        ? BuildProperties(topology, user, forHandle).Select(property => KeyValuePair.Create(property.Key, DeferIfPending(
            topology,
            () => BuildProperties(topology, user, forHandle).FirstOrDefault(one => one.Key == property.Key).Value
                ?? ReferenceExpression.Empty)))
        : BuildProperties(topology, user, forHandle);

    /// <summary>
    /// Returns the connection properties for the <see cref="RedisResource"/> that represents a topology. Its host, port and URI never
    /// refer to a sentinel.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, ReferenceExpression>> PropertiesForHandle(RedisTopologyResource topology) =>
        topology.PublishedConnection is { HasOwnServers: false } publication
            ? publication.Properties
            : Properties(topology, user: null, forHandle: true);

    /// <summary>Determines whether the topology is in run mode and its nodes haven't been created yet.</summary>
    private static bool IsPending(RedisTopologyResource topology) => topology.NodesInModel is { Plan: null };

    private static ReferenceExpression DeferIfPending(RedisTopologyResource topology, Func<ReferenceExpression> build) =>
        IsPending(topology) ? Expression(new DeferredValue(topology, build(), build)) : build();

    private static ReferenceExpression BuildConnectionString(RedisTopologyResource topology, TopologyUser? user)
    {
        var builder = new ReferenceExpressionBuilder();
        var endpoint = topology.NodesInModel?.Plan?.AnnouncedEndpointName ?? RedisTopologyResource.EndpointName;
        AppendEndpoints(builder, GetSeeds(topology, endpoint));
        if (topology.ServiceName is { } serviceName)
        {
            builder.AppendLiteral($",serviceName={serviceName}");
        }

        if (GetTls(topology) is { } tls)
        {
            builder.AppendLiteral($",ssl=true,sslHost={tls.Host}");
        }

        if (user is not null)
        {
            builder.AppendLiteral($",user={user.Name}");
        }

        if ((user?.Password ?? topology.PasswordParameter) is { } password)
        {
            builder.AppendLiteral(",password=");
            builder.AppendFormatted(password);
        }

        return builder.Build();
    }

    private static IEnumerable<KeyValuePair<string, ReferenceExpression>> BuildProperties(
        RedisTopologyResource topology, TopologyUser? user, bool forHandle)
    {
        // An app that reads only a host and port can't tell that TLS was enabled automatically, so use the non-TLS ports in that case.
        var servers = GetSeeds(topology, RedisTopologyResource.EndpointName);
        var primary = GetPrimaryAddress(topology, servers[0]);

        // Apps that reference AddRedisSentinel directly get the address of a sentinel in Host, Port and Uri.
        var useSentinel = topology.Shape.Sentinels > 0 && !forHandle && !topology.IsConverted;
        var first = useSentinel ? servers[0] : primary;
        var password = user?.Password ?? topology.PasswordParameter;
        yield return new("Host", Expression(first(EndpointProperty.Host)));
        yield return new("Port", Expression(first(EndpointProperty.Port)));
        if (user is not null)
        {
            yield return new("Username", ReferenceExpression.Create($"{user.Name}"));
        }

        if (password is not null)
        {
            yield return new("Password", ReferenceExpression.Create($"{password}"));
        }

        yield return new("Uri", Uri(topology.Scheme, first, user?.Name, password));
        if (useSentinel && topology.PublishedConnection is null)
        {
            yield return new("PrimaryUri", Uri(topology.Scheme, primary, user?.Name, password));
        }
        else if (useSentinel && topology.PublishedConnection is { PrimaryServiceAddress: { } service } publication)
        {
            var uri = Uri(topology.Scheme, service, user?.Name, password);
            yield return new("PrimaryUri", publication.ChooseByTarget(uri, elsewhere: null));
        }

        yield return new("Endpoints", Endpoints(servers));
        yield return new("Mode", ReferenceExpression.Create($"{ModeNames.Of(topology.Mode)}"));
        if (topology.DiscoveryName is { } serviceName)
        {
            yield return new("ServiceName", ReferenceExpression.Create($"{serviceName}"));
        }

        if (GetTls(topology) is { } tls)
        {
            yield return new("TlsAuthority", tls.Authority);
        }
    }

    /// <summary>Returns the address of the relay or Service that leads to the primary, or else of the first data node.</summary>
    private static SeedAddress GetPrimaryAddress(RedisTopologyResource topology, SeedAddress firstSeed) =>
        topology.PublishedConnection?.PrimaryAddress
        ?? ((topology.NodesInModel?.Plan?.Shape ?? topology.Shape).HasMovingPrimary ? topology.PrimaryReference.Property : firstSeed);

    /// <summary>Returns the addresses to include in the connection string, using the specified endpoint of each node.</summary>
    private static IReadOnlyList<SeedAddress> GetSeeds(RedisTopologyResource topology, string endpoint)
    {
        if (topology.PublishedConnection is { } publication)
        {
            return publication.SeedAddresses;
        }

        // The nodes may not exist yet. Placeholders with the same names produce the same expression text.
        var shape = topology.Shape;
        IResourceWithEndpoints[] members = topology.NodesInModel?.Plan is { } plan
            ? [.. plan.Members.Select(plan.GetAnnouncedResource)]
            : [.. shape.NodeNames(topology.Name).Where((_, index) => !shape.IsSpareAt(index)).Select(node => new ContainerResource(node))];
        var seeds = shape.Sentinels > 0 ? members[^shape.Sentinels..] : topology.Settings.ServicePort is null ? members : members[..1];
        return [.. seeds.Select(SeedAddress (node) => new EndpointReference(node, endpoint).Property)];
    }

    private static ClientTls? GetTls(RedisTopologyResource topology) => topology.NodesInModel switch
    {
        null => topology.PublishedConnection?.ClientTls,
        { Plan.Tls.Client: { } tls } => new(tls.Host!, ReferenceExpression.Create($"{tls.Authority}")),
        { Plan: null } when topology.Settings.Tls == true => new(KeyPair.Host, ReferenceExpression.Empty),
        _ => null,
    };

    private static ReferenceExpression Endpoints(IReadOnlyList<SeedAddress> servers)
    {
        var builder = new ReferenceExpressionBuilder();
        AppendEndpoints(builder, servers);
        return builder.Build();
    }

    private static ReferenceExpression Uri(string scheme, SeedAddress server, string? user, ParameterResource? password)
    {
        var builder = new ReferenceExpressionBuilder();
        builder.AppendLiteral($"{scheme}://{user}");
        if (password is not null)
        {
            builder.Append($":{password:uri}@");
        }

        builder.AppendValueProvider(server(EndpointProperty.HostAndPort));
        return builder.Build();
    }

    private static void AppendEndpoints(ReferenceExpressionBuilder builder, IReadOnlyList<SeedAddress> servers)
    {
        foreach (var (index, server) in servers.Index())
        {
            if (index > 0)
            {
                builder.AppendLiteral(",");
            }

            builder.AppendValueProvider(server(EndpointProperty.HostAndPort));
        }
    }

    private static ReferenceExpression Expression(object value)
    {
        var builder = new ReferenceExpressionBuilder();
        builder.AppendValueProvider(value);
        return builder.Build();
    }
}

/// <summary>Returns an expression for the host, port, or host and port of a seed server.</summary>
internal delegate object SeedAddress(EndpointProperty property);
