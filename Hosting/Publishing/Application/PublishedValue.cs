namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>
/// Represents the value of an environment variable or argument at publish time, as a sequence of literal strings and placeholders that are
/// resolved at deployment time.
/// </summary>
/// <param name="Parts">
/// The parts of the value. Each is a <see cref="string"/> or a <see cref="ParameterResource"/>. For Azure, a part can also be a
/// <see cref="UriPart"/>, an <see cref="IngressDomain"/> or another <see cref="IManifestExpressionProvider"/>.
/// </param>
internal sealed record PublishedValue(IReadOnlyList<object> Parts)
{
    public IEnumerable<ParameterResource> Parameters => Parts.OfType<ParameterResource>();

    /// <summary>Gets the value as a literal string, or null if the value contains a placeholder.</summary>
    public string? Text => Parts.All(part => part is string) ? string.Concat(Parts) : null;

    /// <summary>
    /// Escapes dollar signs by doubling them, so that Docker Compose and Kubernetes don't treat them as variable references.
    /// </summary>
    public static string Escape(string text) => text.Replace("$", "$$", StringComparison.Ordinal);

    /// <summary>Formats the value for Docker Compose or Kubernetes.</summary>
    /// <param name="parameter">A function that returns the placeholder for a parameter.</param>
    /// <exception cref="DistributedApplicationException">The value contains an expression that only azd can resolve.</exception>
    public string Write(Func<ParameterResource, string> parameter) => string.Concat(Parts.Select(part => part switch
    {
        string text => Escape(text),
        ParameterResource resource => parameter(resource),
        _ => throw new DistributedApplicationException(
            $"{((IManifestExpressionProvider)part).ValueExpression} can be resolved only by azd. "
            + "Don't reference it when publishing to Docker Compose or Kubernetes."),
    }));
}

/// <summary>Represents a part of a value that must be URL-encoded at deployment time.</summary>
/// <param name="Part">The part to encode.</param>
internal sealed record UriPart(object Part);

/// <summary>
/// A placeholder for the domain of public container apps, which Azure assigns when it creates the Container Apps environment.
/// </summary>
internal sealed record IngressDomain;
