using System.Globalization;
using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>
/// Converts environment variable and argument values from the application model to <see cref="PublishedValue"/> instances.
/// </summary>
/// <param name="getImage">A function that returns the image name for a resource.</param>
/// <param name="log">The publishing log, which also specifies the target.</param>
internal sealed partial class ValueReader(Func<IResource, string> getImage, PublicationLog log)
{
    /// <summary>The HTTPS port of a container app's ingress.</summary>
    public const int HttpsPort = 443;
    private const int HttpPort = 80;

    private bool IsForAzure => log.Target is PublishingTargets.ContainerApps or PublishingTargets.Azd;

    public PublishedValue Read(object? value) => new([.. GetParts(value).Where(part => part is not "")]);

    private IEnumerable<object> GetParts(object? value) => value switch
    {
        null => [],
        string or ParameterResource => [value],
        IResourceBuilder<IResource> builder => GetParts(builder.Resource),
        ConnectionStringReference reference => GetParts(reference.Resource.ConnectionStringExpression),
        KubernetesValue choice when log.Target == PublishingTargets.Kubernetes => GetParts(choice.OnKubernetes),
        IResourceWithConnectionString resource => GetParts(resource.ConnectionStringExpression),

        // azd resolves the addresses of the apps that it generates.
        EndpointReference or EndpointReferenceExpression or ContainerPortReference when log.Target == PublishingTargets.Azd => [value],
        EndpointReference endpoint => GetParts(endpoint, EndpointProperty.Url),
        EndpointReferenceExpression endpoint => GetParts(endpoint.Endpoint, endpoint.Property),
        HostUrl host => [host.Url],
        ContainerImageReference image when !IsForAzure => [getImage(image.Resource)],
        ContainerPortReference port when PublishedEndpoint.GetAll(port.Resource) is [var first, ..] => GetParts(first.Port),
        ReferenceExpression { IsConditional: true } choice => GetParts(EvaluateCondition(choice) ? choice.WhenTrue : choice.WhenFalse),
        ReferenceExpression expression => FormatToken().Matches(expression.Format).SelectMany(token => GetParts(expression, token)),
        IManifestExpressionProvider => [value],
        _ => [Convert.ToString(value, CultureInfo.InvariantCulture)!],
    };

    private IEnumerable<object> GetParts(ReferenceExpression expression, Match token)
    {
        if (!int.TryParse(token.Groups["index"].Value, CultureInfo.InvariantCulture, out var index))
        {
            return [token.Value is "{{" or "}}" ? token.Value[..1] : token.Value];
        }

        var parts = GetParts(expression.ValueProviders[index]);
        return string.Equals(expression.StringFormats[index], "uri", StringComparison.OrdinalIgnoreCase) ? parts.Select(Encode) : parts;
    }

    private object Encode(object part)
    {
        // Don't warn about generated passwords. The .env files already tell the user to use only letters and digits for them.
        if (!IsForAzure && part is ParameterResource { Default: not GenerateParameterDefault } parameter)
        {
            log.WarnIgnored(parameter.Name, "URL encoding (:uri)", "Use only letters and digits in the parameter's value.");
        }

        return part is string text ? Uri.EscapeDataString(text) : IsForAzure ? new UriPart(part) : part;
    }

    /// <summary>Evaluates a conditional expression at publish time, because none of the targets supports conditions.</summary>
    private bool EvaluateCondition(ReferenceExpression choice)
    {
        var condition = Read(choice.Condition);
        foreach (var parameter in condition.Parameters)
        {
            log.Warn(
                parameter.Name, "A conditional expression was evaluated with this parameter's current value. Publish again if it changes.");
        }

        var value = condition.Text ?? choice.Condition!.GetValueAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return string.Equals(value, choice.MatchValue, StringComparison.OrdinalIgnoreCase);
    }

    private object[] GetParts(EndpointReference reference, EndpointProperty property)
    {
        var name = PublishedName.Normalize(reference.Resource.Name);
        var endpoint = PublishedEndpoint.From(reference);
        var hasIngress = IsForAzure && endpoint.IsHttp
            && PublishedEndpoint.GetIngress(PublishedEndpoint.GetAll(reference.Resource))?.Port == endpoint.Port;

        // A public ingress redirects HTTP to HTTPS, even inside the environment, and its certificate is valid only for the fully qualified
        // name.
        var isPublic = hasIngress && endpoint.PublicPort is not null;
        object[] host = isPublic ? [$"{name}.", new IngressDomain()] : [name];
        var (scheme, port) = isPublic ? ("https", HttpsPort) : hasIngress ? ("http", HttpPort) : (endpoint.Scheme, endpoint.Port);
        return property switch
        {
            EndpointProperty.Host or EndpointProperty.IPV4Host => host,
            EndpointProperty.Port => [$"{port}"],
            EndpointProperty.TargetPort => [$"{endpoint.Port}"],
            EndpointProperty.Scheme => [scheme],
            EndpointProperty.HostAndPort => [.. host, $":{port}"],
            EndpointProperty.TlsEnabled => [$"{isPublic || (endpoint.Declared.TlsEnabled && scheme != "http")}"],
            EndpointProperty.Url => hasIngress ? [$"{scheme}://", .. host] : [$"{scheme}://{name}:{port}"],
            _ => throw new DistributedApplicationException(
                $"{reference.Resource.Name}: the endpoint property {property} can't be published. Use a literal string instead."),
        };
    }

    /// <summary>
    /// Matches one token of a composite format string: an escaped brace, a placeholder such as <c>{0}</c>, or literal text.
    /// </summary>
    [GeneratedRegex(@"\{\{|\}\}|\{(?<index>[0-9]+)\}|[^{}]+|.", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex FormatToken();
}
