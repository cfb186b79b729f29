namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>The value of a variable as it is known when an application is published: texts, and parts that are filled in later.</summary>
/// <param name="Parts">
/// Each a <see cref="string"/>, a <see cref="ParameterResource"/>, or for Azure a <see cref="UriPart"/>,
/// an <see cref="IngressDomain"/> or another <see cref="IManifestExpressionProvider"/>.
/// </param>
internal sealed record PublishedValue(IReadOnlyList<object> Parts)
{
    public IEnumerable<ParameterResource> Parameters => Parts.OfType<ParameterResource>();

    /// <summary>The whole value, or null when a part of it is filled in later.</summary>
    public string? Text => Parts.All(part => part is string) ? string.Concat(Parts) : null;

    /// <summary>In Docker Compose and in Kubernetes a dollar sign begins a variable, and two of them stand for one.</summary>
    public static string Escape(string text) => text.Replace("$", "$$", StringComparison.Ordinal);

    /// <summary>The value for Docker Compose or Kubernetes.</summary>
    /// <param name="parameter">Writes the place of a parameter.</param>
    /// <exception cref="DistributedApplicationException">A part of it is known to azd alone.</exception>
    public string Write(Func<ParameterResource, string> parameter) => string.Concat(Parts.Select(part => part switch
    {
        string text => Escape(text),
        ParameterResource resource => parameter(resource),
        _ => throw new DistributedApplicationException(
            $"{((IManifestExpressionProvider)part).ValueExpression} is known to azd alone. "
            + "Leave it out of what is published to Docker Compose and Kubernetes."),
    }));
}

/// <summary>A part of a value that the target has to encode for a URL.</summary>
/// <param name="Part">The part.</param>
internal sealed record UriPart(object Part);

/// <summary>The domain of public container apps, which Azure chooses when it creates their environment.</summary>
internal sealed record IngressDomain;
