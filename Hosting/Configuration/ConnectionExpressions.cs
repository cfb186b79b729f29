using RedisLib;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>
/// The connection string and properties of a topology, as expressions that Aspire resolves for each application's network.
/// </summary>
internal static class ConnectionExpressions
{
    public static ReferenceExpression ConnectionString(RedisTopologyResource topology)
    {
        var builder = new ReferenceExpressionBuilder();
        AppendEndpoints(builder, topology);
        if (topology.ServiceName is { } serviceName)
        {
            builder.AppendLiteral($",serviceName={serviceName}");
        }

        if (topology.PasswordParameter is { } password)
        {
            builder.AppendLiteral(",password=");
            builder.AppendFormatted(password);
        }

        return builder.Build();
    }

    public static IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties(RedisTopologyResource topology)
    {
        var first = topology.SeedAddresses[0];
        yield return new("Host", Expression(first(EndpointProperty.Host)));
        yield return new("Port", Expression(first(EndpointProperty.Port)));
        if (topology.PasswordParameter is { } password)
        {
            yield return new("Password", ReferenceExpression.Create($"{password}"));
        }

        yield return new("Uri", Uri(first, topology.PasswordParameter));
        yield return new("Endpoints", Endpoints(topology));
        yield return new("Mode", ReferenceExpression.Create($"{ModeNames.Of(topology.Mode)}"));
        if (topology.ServiceName is { } serviceName)
        {
            yield return new("ServiceName", ReferenceExpression.Create($"{serviceName}"));
        }
    }

    private static ReferenceExpression Endpoints(RedisTopologyResource topology)
    {
        var builder = new ReferenceExpressionBuilder();
        AppendEndpoints(builder, topology);
        return builder.Build();
    }

    private static ReferenceExpression Uri(SeedAddress server, ParameterResource? password)
    {
        var builder = new ReferenceExpressionBuilder();
        builder.AppendLiteral("redis://");
        if (password is not null)
        {
            builder.Append($":{password:uri}@");
        }

        builder.AppendValueProvider(server(EndpointProperty.HostAndPort));
        return builder.Build();
    }

    private static void AppendEndpoints(ReferenceExpressionBuilder builder, RedisTopologyResource topology)
    {
        foreach (var (index, server) in topology.SeedAddresses.Index())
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

/// <summary>Returns the address of a seed server: the expression of its host, its port, or both.</summary>
internal delegate object SeedAddress(EndpointProperty property);
