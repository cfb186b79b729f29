using RedisTopologies.Hosting.Drills.Requests;

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Describes a resource whose pages are visited.</summary>
/// <param name="Name">The name of the resource.</param>
/// <param name="Origin">The scheme, host, and port to which all of its requests go.</param>
internal sealed record Site(string Name, string Origin)
{
    public Visitor Visitor { get; } = new();

    /// <summary>Gets the resource's URLs in the dashboard. Those at its origin are visited in addition to the home page.</summary>
    public IReadOnlyList<string> Urls { get; init; } = [];

    /// <summary>Gets a value indicating whether a health check has shown that the resource is listening.</summary>
    public bool IsReady { get; init; }

    /// <inheritdoc cref="DrillRequest.KeepsAlive"/>
    public bool KeepsAlive { get; init; }

    /// <summary>Returns the path and query of a URL, or null if it leads anywhere else.</summary>
    public string? GetTarget(Uri url) =>
        Uri.Compare(url, new(Origin), UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.OrdinalIgnoreCase) == 0
            ? url.PathAndQuery
            : null;
}

/// <summary>Describes the result of a GET request that the crawler sent.</summary>
/// <param name="Site">The site.</param>
/// <param name="Source">The link or operation.</param>
/// <param name="Target">The path and the query.</param>
/// <param name="Status">The status code, or null if there was no response.</param>
internal sealed record Visit(Site Site, Destination Source, string Target, string? Status)
{
    public bool NeedsLogin { get; init; }

    /// <summary>Gets the path with its parameters in braces, or null if the request doesn't come from an OpenAPI document.</summary>
    public string? Route => Source.Operation?.Route;

    public TimeSpan Duration { get; init; }

    public bool IsSuccess => !NeedsLogin && Status is ['2' or '3', _, _];

    /// <summary>Gets a value indicating whether an operation found no item for the value that the crawler chose.</summary>
    public bool FindsNothing => Status == "404" && Source.Operation?.Parameters.Count > 0;

    public DrillRequest Request => new("GET", Target) { Template = Route ?? Targets.GetTemplate(Target), KeepsAlive = Site.KeepsAlive };

    /// <summary>Gets the request to save. Of the values that were taken from other responses, it keeps only IDs.</summary>
    public DrillRequest Saved { get; init; } = new("GET", Target);
}

/// <summary>Describes a request that isn't sent unless the user chooses to.</summary>
/// <param name="Site">The site.</param>
/// <param name="Reason">A sentence that says what the request is.</param>
/// <param name="Request">The request. Its body has only placeholders.</param>
internal sealed record Suggestion(Site Site, string Reason, DrillRequest Request)
{
    /// <summary>Gets the target of a form's page and the form's position on it, or null if the request isn't a form.</summary>
    public (string Page, int Number)? Form { get; init; }

    public bool IsSignIn => Requests.Journeys.SignInRules.LooksLikeSignIn(Request);
}
