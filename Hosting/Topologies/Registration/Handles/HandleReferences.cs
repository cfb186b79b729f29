using System.Globalization;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>
/// Redirects waits, relationships and published values that refer to a <see cref="RedisResource"/> to the topology that replaced it.
/// </summary>
internal sealed partial class HandleReferences(RedisResource handle, RedisTopologyResource topology)
{
    /// <summary>
    /// The built-in connection properties of a <see cref="RedisResource"/>. The first property is used to detect references to the
    /// resource.
    /// </summary>
    private static readonly string[] OwnProperties = ["Host", "Port", "Password", "Uri"];

    private readonly ReferenceExpression _marker = ReferenceExpression.Create($"{handle.Name}");

    public static void Redirect(
        DistributedApplicationModel model, RedisResource handle, RedisTopologyResource topology,
        DistributedApplicationExecutionContext context)
    {
        foreach (var annotations in model.Resources.Select(resource => resource.Annotations))
        {
            for (var index = 0; index < annotations.Count; index++)
            {
                annotations[index] = annotations[index] switch
                {
                    WaitAnnotation wait when wait.Resource == handle =>
                        new WaitAnnotation(topology, wait.WaitType, wait.ExitCode) { WaitBehavior = wait.WaitBehavior },
                    ResourceRelationshipAnnotation relation when relation.Resource == handle =>
                        new ResourceRelationshipAnnotation(topology, relation.Type),
                    var other => other,
                };
            }
        }

        // In run mode, the endpoint of the RedisResource is allocated, so its values don't need to be rewritten.
        if (context.IsPublishMode)
        {
            new HandleReferences(handle, topology).RewriteValues(model);
        }
    }

    /// <summary>Adds the topology's connection properties to the handle, before any that <c>WithConnectionProperty</c> added.</summary>
    public static void AddConnectionProperties(RedisResource handle, RedisTopologyResource topology)
    {
        foreach (var (index, property) in ConnectionExpressions.PropertiesForHandle(topology).Index())
        {
            handle.Annotations.Insert(index, new ConnectionPropertyAnnotation(property.Key, property.Value));
        }
    }

    /// <summary>
    /// Adds callbacks that rewrite the environment variables and arguments of each resource. They run after the resource's own callbacks,
    /// when the published servers of the topology are known.
    /// </summary>
    private void RewriteValues(DistributedApplicationModel model)
    {
        handle.Annotations.Add(new ConnectionPropertyAnnotation(OwnProperties[0], _marker));
        foreach (var resource in model.Resources)
        {
            if (resource.HasAnnotationOfType<EnvironmentCallbackAnnotation>())
            {
                resource.Annotations.Add(new EnvironmentCallbackAnnotation(RewriteVariables));
            }

            if (resource.HasAnnotationOfType<CommandLineArgsCallbackAnnotation>())
            {
                resource.Annotations.Add(new CommandLineArgsCallbackAnnotation(arguments =>
                {
                    for (var index = 0; index < arguments.Count; index++)
                    {
                        arguments[index] = Rewrite(arguments[index]);
                    }
                }));
            }
        }
    }

    private void RewriteVariables(Dictionary<string, object> variables)
    {
        var original = variables.ToArray();
        var prefixes = original.Where(variable => variable.Value == _marker).Select(variable => variable.Key[..^OwnProperties[0].Length]);
        var replaced = prefixes.SelectMany(prefix => OwnProperties.Select(name => prefix + name.ToUpperInvariant()))
            .ToHashSet(StringComparer.Ordinal);
        var overrides = handle.Annotations.OfType<ConnectionPropertyAnnotation>().Where(property => property.Value != _marker)
            .Select(property => KeyValuePair.Create(property.Name, property.Value));
        variables.Clear();
        foreach (var (name, value) in original)
        {
            if (value == _marker)
            {
                foreach (var property in ConnectionExpressions.PropertiesForHandle(topology).Concat(overrides))
                {
                    variables[name[..^OwnProperties[0].Length] + property.Key.ToUpperInvariant()] = Rewrite(property.Value);
                }
            }
            else if (!replaced.Contains(name) || !IsOwnValue(value))
            {
                variables[name] = Rewrite(value);
            }
        }
    }

    /// <summary>
    /// Determines whether a variable still has the value that <c>WithReference</c> set. A later <c>WithEnvironment</c> call may have
    /// overwritten it.
    /// </summary>
    private bool IsOwnValue(object value) => value is ReferenceExpression expression
        && ((IResourceWithConnectionString)handle).GetConnectionProperties()
            .Any(own => own.Value.ValueExpression == expression.ValueExpression);

    private object Rewrite(object value) => value switch
    {
        ConnectionStringReference reference when reference.Resource == handle && IsRedirectedToTopology =>
            new ConnectionStringReference(topology, reference.Optional),
        EndpointReference endpoint when endpoint.Resource == handle => GetEndpointValue(EndpointProperty.Url),
        EndpointReferenceExpression part when part.Endpoint.Resource == handle => GetEndpointValue(part.Property),
        ReferenceExpression expression when expression.ValueExpression == handle.UriExpression.ValueExpression => GetProperty("Uri"),
        ReferenceExpression { IsConditional: false } expression when MentionsEndpoint(expression) => Rebuild(expression),
        ReferenceExpression expression when MentionsEndpoint(expression) => throw NotPublishable("A condition on its endpoint"),
        _ => value,
    };

    private bool IsRedirectedToTopology => handle.Annotations.OfType<ConnectionStringRedirectAnnotation>().Last().Resource == topology;

    private bool MentionsEndpoint(object value) => value is EndpointReference endpoint
        ? endpoint.Resource == handle
        : value is not IResource && value is IValueWithReferences parts && parts.References.Any(MentionsEndpoint);

    private ReferenceExpression GetEndpointValue(EndpointProperty property)
    {
        var isTls = topology.Publication!.Managed is not null || topology.Settings.Tls == true;
        var scheme = isTls ? "rediss" : "redis";
        return property switch
        {
            EndpointProperty.Host or EndpointProperty.IPV4Host => GetProperty("Host"),
            EndpointProperty.Port or EndpointProperty.TargetPort => GetProperty("Port"),
            EndpointProperty.HostAndPort => ReferenceExpression.Create($"{GetProperty("Host")}:{GetProperty("Port")}"),
            EndpointProperty.Scheme => ReferenceExpression.Create($"{scheme}"),
            EndpointProperty.TlsEnabled => ReferenceExpression.Create($"{(isTls ? bool.TrueString : bool.FalseString)}"),
            _ => ReferenceExpression.Create($"{scheme}://{GetProperty("Host")}:{GetProperty("Port")}"),
        };
    }

    private ReferenceExpression GetProperty(string name) =>
        ConnectionExpressions.PropertiesForHandle(topology).FirstOrDefault(property => property.Key == name).Value
        ?? throw NotPublishable($"Its {name}, which isn't known for existing servers,");

    private ReferenceExpression Rebuild(ReferenceExpression expression)
    {
        var builder = new ReferenceExpressionBuilder();
        foreach (Match token in FormatToken().Matches(expression.Format))
        {
            if (int.TryParse(token.Groups["index"].Value, CultureInfo.InvariantCulture, out var index))
            {
                builder.AppendValueProvider(Rewrite(expression.ValueProviders[index]), expression.StringFormats[index]);
            }
            else
            {
                builder.AppendLiteral(token.Value);
            }
        }

        return builder.Build();
    }

    private DistributedApplicationException NotPublishable(string value) =>
        new($"{handle.Name}: {value} is used in a variable or an argument and can't be published. Use the connection string instead.");

    /// <summary>Matches a token in a format string: an escaped brace, a placeholder such as <c>{0}</c>, or literal text.</summary>
    [GeneratedRegex(@"\{\{|\}\}|\{(?<index>[0-9]+)\}|[^{}]+|.", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex FormatToken();
}
