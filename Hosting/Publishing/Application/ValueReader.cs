using System.Globalization;
using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>
/// Converts environment variable and argument values from the application model to <see cref="PublishedValue"/> instances.
/// </summary>
/// <param name="imageOf">A function that returns the image name for a resource.</param>
/// <param name="log">The publishing log, which also specifies the target.</param>
internal sealed partial class ValueReader(Func<IResource, string> imageOf, PublicationLog log)
{
    /// <summary>The HTTPS port of a container app's ingress.</summary>
    public const int HttpsPort = 443;
    private const int HttpPort = 80;

    private bool IsForAzure => log.Target == PublishingTargets.ContainerApps;

    public PublishedValue Read(object? value) => new([.. PartsOf(value).Where(part => part is not "")]);

    private IEnumerable<object> PartsOf(object? value) => value switch
    {
        null => [],
        string or ParameterResource => [value],
        IResourceBuilder<IResource> builder => PartsOf(builder.Resource),
        ConnectionStringReference reference => PartsOf(reference.Resource.ConnectionStringExpression),
        IResourceWithConnectionString resource => PartsOf(resource.ConnectionStringExpression),
        EndpointReference endpoint => PartsOf(endpoint, EndpointProperty.Url),
        EndpointReferenceExpression endpoint => PartsOf(endpoint.Endpoint, endpoint.Property),
        HostUrl host => [host.Url],
        ContainerImageReference image when !IsForAzure => [imageOf(image.Resource)],
        ContainerPortReference port when PublishedEndpoint.AllOf(port.Resource) is [var first, ..] => PartsOf(first.Port),
        ReferenceExpression { IsConditional: true } choice => PartsOf(IsMet(choice) ? choice.WhenTrue : choice.WhenFalse),
        ReferenceExpression expression => FormatPiece().Matches(expression.Format).SelectMany(piece => PartsOf(expression, piece)),
        IManifestExpressionProvider => [value],
        _ => [Convert.ToString(value, CultureInfo.InvariantCulture)!],
    };

    private IEnumerable<object> PartsOf(ReferenceExpression expression, Match piece)
    {
        if (!int.TryParse(piece.Groups["index"].Value, CultureInfo.InvariantCulture, out var index))
        {
            return [piece.Value is "{{" or "}}" ? piece.Value[..1] : piece.Value];
        }

        var parts = PartsOf(expression.ValueProviders[index]);
        return string.Equals(expression.StringFormats[index], "uri", StringComparison.OrdinalIgnoreCase) ? parts.Select(Encode) : parts;
    }

    private object Encode(object part)
    {
        // Don't warn about generated passwords. The .env files already tell the user to use only letters and digits for them.
        if (!IsForAzure && part is ParameterResource { Default: not GenerateParameterDefault } parameter)
        {
            log.LeftOut(parameter.Name, "URL encoding (:uri)", "Use only letters and digits in the parameter's value.");
        }

        return part is string text ? Uri.EscapeDataString(text) : IsForAzure ? new UriPart(part) : part;
    }

    /// <summary>Evaluates a conditional expression at publish time, because none of the targets supports conditions.</summary>
    private bool IsMet(ReferenceExpression choice)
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

    private object[] PartsOf(EndpointReference reference, EndpointProperty property)
    {
        var name = PublishedName.Of(reference.Resource.Name);
        var endpoint = PublishedEndpoint.Of(reference);
        var hasIngress = IsForAzure && endpoint.IsHttp
            && PublishedEndpoint.MainOf(PublishedEndpoint.AllOf(reference.Resource))?.Port == endpoint.Port;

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
    private static partial Regex FormatPiece();
}
