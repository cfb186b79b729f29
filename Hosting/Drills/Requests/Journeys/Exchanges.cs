using System.Collections.Concurrent;
using RedisTopologies.Hosting.Drills.Requests.HttpFiles;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Describes where the requests of a file go.</summary>
/// <param name="Origins">The origin of the resource that receives each request.</param>
/// <param name="Endpoints">The HTTP endpoints of the application. Redirects to anything else aren't followed.</param>
/// <param name="Time">The clock.</param>
internal sealed record JourneyContext(IReadOnlyDictionary<FileRequest, string> Origins, IReadOnlyList<Uri> Endpoints, TimeProvider Time);

/// <summary>Sends the requests of one pass or one sign-in, and keeps them and their responses for later requests.</summary>
/// <remarks>Other passes read the values concurrently.</remarks>
internal sealed class Exchanges(JourneyContext context)
{
    /// <summary>The maximum number of consecutive redirects. An OpenID Connect sign-in takes about four.</summary>
    private const int MaxRedirects = 8;

    private readonly ConcurrentDictionary<FileRequest, DrillRequest> _requests = [];
    private readonly ConcurrentDictionary<FileRequest, HttpReply> _replies = [];
    private readonly ConcurrentDictionary<FileRequest, HttpReply> _pages = [];
    private readonly SystemVariables _system = new(context.Time);

    /// <summary>Makes the requests and responses of a sign-in available.</summary>
    public void Include(Exchanges other)
    {
        foreach (var (step, page) in other._pages)
        {
            (_requests[step], _replies[step], _pages[step]) = (other._requests[step], other._replies[step], page);
        }
    }

    /// <summary>Replaces the variables in a text of a request, or returns null if one has no value.</summary>
    public string? TryFill(FileRequest step, string text) =>
        Placeholder.FindAll(text).All(one => GetValue(step, one) is not null) ? Placeholder.Fill(text, one => GetValue(step, one)) : null;

    /// <summary>Sends a request, and follows the redirects within the application that a predicate selects.</summary>
    /// <exception cref="UnusableRequestException">An earlier response lacks a value or a form. The message is a status.</exception>
    public async Task<HttpReply> SendAsync(
        FileRequest step, Visitor visitor, Func<HttpReply, bool> follows, CancellationToken cancellationToken)
    {
        var request = step.Request.Fill(variable => GetValue(step, variable)
            ?? throw new UnusableRequestException($"{RequestResult.Skipped}{variable.Expression} has no value"));
        if (step.Form is not null)
        {
            request = await FillFormAsync(step, request, cancellationToken).ConfigureAwait(false);
        }

        var origin = context.Origins[step];
        if (!request.Target.StartsWith('/'))
        {
            var url = (Uri.TryCreate(new Uri(origin), request.Target, out var link) ? ToEndpoint(link) : null)
                ?? throw new UnusableRequestException($"{RequestResult.Skipped}its URL is outside the application");
            (origin, request) = (url.GetLeftPart(UriPartial.Authority), request with { Target = url.PathAndQuery });
        }

        (_requests[step], visitor) = (request, step.KeepsCookies ? visitor : Visitor.WithoutCookies);
        var reply = _replies[step] = await visitor.ReadAsync(request.CreateMessage(origin), cancellationToken).ConfigureAwait(false);
        for (var count = 0; count < MaxRedirects && ToEndpoint(reply.Location) is { } next && follows(reply); count++)
        {
            var message = new DrillRequest("GET", next.PathAndQuery).CreateMessage(next.GetLeftPart(UriPartial.Authority));
            reply = await visitor.ReadAsync(message, cancellationToken).ConfigureAwait(false);
        }

        return _pages[step] = reply;
    }

    /// <summary>Determines whether another request submits a form from the response to a request.</summary>
    public bool IsPage(FileRequest step) => context.Origins.Keys.Any(other => other.Page == step);

    /// <summary>Fills in a form from the previous response or, after another form, from the page that had that form.</summary>
    private async Task<DrillRequest> FillFormAsync(FileRequest step, DrillRequest request, CancellationToken cancellationToken)
    {
        for (var source = step.Page; source is not null && _pages.TryGetValue(source, out var page); source = source.Page)
        {
            if (await HtmlForm.FillAsync(page, step.Form!, request, cancellationToken).ConfigureAwait(false) is { } filled)
            {
                return filled;
            }
        }

        throw new UnusableRequestException($"{RequestResult.Skipped}{step.Page!.Request.Label} has no matching form");
    }

    /// <summary>Returns a URL with the host of the endpoint that it refers to, or null if it's outside the application.</summary>
    private Uri? ToEndpoint(Uri? url) => context.Endpoints
        .Where(own => own.Port == url?.Port && own.Scheme == url.Scheme && (own.Host == url.Host || HttpFile.IsLocal(url)))
        .Select(own => new Uri(own.GetLeftPart(UriPartial.Authority) + url!.PathAndQuery)).FirstOrDefault();

    private string? GetValue(FileRequest step, Placeholder variable) => RequestVariable.Parse(variable) switch
    {
        null => _system.GetValue(variable),
        { IsResponse: true } one =>
            _replies.TryGetValue(step.References[one.Request], out var reply) ? one.Select(reply.Headers, reply.Body) : null,
        var one => _requests.TryGetValue(step.References[one.Request], out var sent) ? one.Select(sent.Headers, sent.Body) : null,
    };
}
