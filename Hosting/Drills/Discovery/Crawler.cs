using RedisTopologies.Hosting.Drills.Requests;

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Visits the links and OpenAPI operations of a site, one at a time. It sends only GET requests, and only to the site.</summary>
/// <param name="site">The site.</param>
/// <param name="isAllowed">Returns the user's answer for a route. Without one, only the start page and redirects are visited.</param>
/// <param name="time">The clock.</param>
internal sealed class Crawler(Site site, Func<string, bool?> isAllowed, TimeProvider time)
{
    public const int MaxVisits = 100;

    private const int MaxSuggestions = 50;

    /// <summary>
    /// The request timeouts. <c>First</c> is the longest, because Aspire's proxy holds the first request while the app starts. <c>Cold</c>
    /// applies to OpenAPI documents, the home page, and retries, which can reach an app that hasn't warmed up. <c>Other</c> is short,
    /// because any other URL might be an event stream that never ends.
    /// </summary>
    private static readonly (TimeSpan First, TimeSpan Cold, TimeSpan Other) Timeout =
        (TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(8));

    /// <summary>How long and how often the first request is repeated if a starting app refuses it.</summary>
    private static readonly (TimeSpan Time, TimeSpan Interval) Retry = (TimeSpan.FromSeconds(10), TimeSpan.FromMilliseconds(250));

    private readonly Frontier _frontier = new();
    private readonly KnownValues _values = new();
    private readonly HashSet<string> _suggested = [];
    private readonly HashSet<string> _actions = [];
    private readonly HashSet<string> _limits = [];
    private readonly List<string> _unconfirmed = [];

    /// <summary>The targets that a browser would load without a click: the start page, and the redirects of the visited URLs.</summary>
    private readonly HashSet<string> _implied = ["/"];

    public Site Site => site;

    public List<Visit> Visits { get; } = [];

    public List<Suggestion> Suggestions { get; } = [];

    /// <summary>Gets the routes that were found, but not visited because the user hasn't allowed them.</summary>
    public IEnumerable<string> Unconfirmed => _unconfirmed.Distinct();

    public bool IsDone => _frontier.IsEmpty || Visits.Count >= MaxVisits;

    /// <summary>Gets sentences that say what was left out because of a limit.</summary>
    public IEnumerable<string> Limits => _limits
        .Concat(_frontier.IsEmpty ? [] : [$"Discovery reached its {(IsDone ? $"limit of {MaxVisits} URLs" : "time limit")}."])
        .Concat(_frontier.IsTooDeep ? [$"Discovery followed at most {Frontier.MaxDepth} links in a row."] : []);

    /// <summary>Waits until the site responds.</summary>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        for (var start = time.GetTimestamp(); !site.IsReady && time.GetElapsedTime(start) < Retry.Time
            && await GetAsync("/favicon.ico", Timeout.First, cancellationToken).ConfigureAwait(false) is null;)
        {
            await Task.Delay(Retry.Interval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Finds the starting points: the home page, the dashboard's links, and the operations in OpenAPI documents.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var text in site.Urls.Prepend(site.Origin))
        {
            Follow(Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null, depth: 0);
        }

        var replies = await Task.WhenAll(ApiOperation.DocumentPaths.Select(path => GetAsync(path, Timeout.Cold, cancellationToken)))
            .ConfigureAwait(false);
        Array.ForEach(replies, ReadDocument);
    }

    /// <summary>Visits the next URL that may be requested. Returns the result, or null if there is none.</summary>
    public async Task<Visit?> VisitNextAsync(CancellationToken cancellationToken)
    {
        Visit? visit = null;
        while (visit is null && !_frontier.IsEmpty)
        {
            visit = await TryVisitAsync(_frontier.Take(), cancellationToken).ConfigureAwait(false);
        }

        return visit;
    }

    /// <summary>Discards a visit that failed, and queues its URL again with a longer timeout.</summary>
    public void Repeat(Visit visit)
    {
        Visits.Remove(visit);
        _frontier.AddFirst(visit.Source with { Waited = visit.Duration });
    }

    private async Task<Visit?> TryVisitAsync(Destination source, CancellationToken cancellationToken)
    {
        var (link, operation, depth, waited) = source;
        var target = operation is null ? link : Escape(operation.GetTarget(_values.Find));
        var saved = operation is null ? link : Escape(operation.GetTarget(_values.FindSavable))?
            .Replace(Uri.EscapeDataString(Targets.Hidden), Targets.Hidden, StringComparison.Ordinal);
        if (target is null || Targets.IsAction(target) || _actions.Contains(target))
        {
            Suggest(new(site, "This request may sign out or change something.", new("GET", saved ?? "/")));
            return null;
        }

        var route = operation?.Route ?? Targets.GetRoute(link);
        if (!(isAllowed(route) ?? _implied.Contains(target)))
        {
            _unconfirmed.Add(route);
            Suggest(new(site, "This request wasn't confirmed.", new("GET", saved ?? "/")));
            return null;
        }

        var start = time.GetTimestamp();
        var isCold = Visits.Count == 0 || waited > TimeSpan.Zero;
        var reply = await GetAsync(target, isCold ? Timeout.Cold : Timeout.Other, cancellationToken).ConfigureAwait(false);
        var visit = new Visit(site, source, target, reply?.Status)
        {
            NeedsLogin = reply?.NeedsLogin == true,
            Saved = new("GET", saved ?? "/"),
            Duration = waited + time.GetElapsedTime(start),
        };
        Visits.Add(visit);
        _limits.UnionWith(reply?.IsTruncated == true ? [$"Discovery read only {Visitor.MaxBodyLength >> 20} MiB of a response."] : []);
        Follow(reply?.Location, depth + 1);
        _implied.UnionWith(reply?.Location is { } location && site.GetTarget(location) is { } next ? [next] : []);
        if (visit.NeedsLogin)
        {
            Suggest(new(site, "This request needs a login.", visit.Saved));
        }
        else if (reply is { Status: ['2', _, _], MediaType: "text/html" or "application/xhtml+xml" })
        {
            ReadPage(reply, depth + 1);
        }
        else if (reply is { Status: ['2', _, _] })
        {
            _values.Add(operation?.Route ?? Targets.GetPath(target), reply.Body);
            ReadDocument(reply);
        }

        return visit;
    }

    private string? Escape(string target) =>
        Uri.TryCreate(site.Origin + target, UriKind.Absolute, out var url) ? site.GetTarget(url) : null;

    private async Task<HttpReply?> GetAsync(string target, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await site.Visitor.ReadAsync(new(HttpMethod.Get, site.Origin + target), either.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (failure is HttpRequestException or IOException or InvalidDataException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private void Follow(Uri? url, int depth, bool isAction = false)
    {
        if (url is not null && site.GetTarget(url) is { } target)
        {
            _frontier.Add(target, depth);
            _actions.UnionWith(isAction ? [target] : []);
        }
    }

    private void ReadPage(HttpReply reply, int depth)
    {
        var page = new PageOutline(reply.Url, reply.Body);
        foreach (var link in page.Links)
        {
            Follow(link.Url, depth, link.IsScripted || Targets.IsActionCaption(link.Text));
        }

        foreach (var (index, form) in page.Forms.Index())
        {
            var fields = string.Join('&', form.Fields.Distinct().Select(name =>
                $"{Uri.EscapeDataString(name)}={(name.EndsWith("password", StringComparison.OrdinalIgnoreCase) ? "{{password}}" : null)}"));
            if (site.GetTarget(form.Action) is { } action)
            {
                Suggest(form.Method == "GET"
                    ? new(site, "This is a form.", new("GET", $"{Targets.GetPath(action)}?{fields}".TrimEnd('?')))
                    : new(site, "This is a form. Its hidden fields are sent too.", new("POST", action) { Body = fields })
                    {
                        Form = (reply.Url.PathAndQuery, index + 1),
                    });
            }
        }
    }

    private void ReadDocument(HttpReply? reply)
    {
        if (reply?.Status != "200" || reply.Body.AsSpan().TrimStart() is not ['{', ..]
            || !(reply.Body.Contains("\"openapi\"", StringComparison.Ordinal)
                || reply.Body.Contains("\"swagger\"", StringComparison.Ordinal)))
        {
            return;
        }

        var operations = ApiOperation.ReadAll(reply.Url, reply.Body);
        _limits.UnionWith(operations is null ? ["An OpenAPI document is invalid, too large, or nested too deeply."] : []);
        foreach (var operation in operations ?? [])
        {
            if (operation.Method == "GET")
            {
                _frontier.Add(operation);
            }
            else if (operation.Method is "POST" or "PUT" or "PATCH" or "DELETE"
                && Escape(operation.GetTarget((_, _) => null)) is { } target)
            {
                Suggest(new(site, "This operation writes.", new(operation.Method, target) { Body = operation.Body }));
            }
        }
    }

    private void Suggest(Suggestion suggestion)
    {
        var request = suggestion.Request;
        if (Suggestions.Count(one => one.Reason == suggestion.Reason) < MaxSuggestions
            && _suggested.Add($"{request.Method} {Targets.GetShape(request.Target)} {request.Body}"))
        {
            Suggestions.Add(suggestion);
        }
    }
}
