using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Caches;
using RedisTopologies.Hosting.Drills.Confirming;
using RedisTopologies.Hosting.Drills.Discovery;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Finds out which of the listed requests reach Redis, and looks for others that do. It doesn't change the timeline.</summary>
internal sealed class RequestSurvey(DrillSession session)
{
    /// <summary>The maximum number of failed visits that are repeated.</summary>
    private const int MaxRepeated = 2;

    /// <summary>The maximum number of discovered requests that are kept, in total and for one app and set of commands.</summary>
    private static readonly (int Total, int Alike) MaxKept = (12, 3);

    /// <summary>The time after which no more pages are visited, unless none has reached Redis yet, and the time if none has.</summary>
    private static readonly (TimeSpan Normal, TimeSpan Max) CrawlTime = (TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(20));

    /// <summary>The time after which no more requests are measured. It applies separately to listed and discovered requests.</summary>
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(10);

    /// <summary>The most that one visit counts toward <see cref="CrawlTime"/>, so that one slow page doesn't end the discovery.</summary>
    private static readonly TimeSpan MaxCharge = TimeSpan.FromSeconds(4);

    private readonly TrafficMeter _meter = new(session);

    public List<RequestReach> Measurements { get; } = [];

    /// <summary>Gets the requests to add to the drill.</summary>
    public List<(DrilledApp App, SingleRequest Traffic)> Added { get; } = [];

    public Dictionary<DrilledApp, Crawler> Crawlers { get; } = [];

    /// <summary>Gets the discovered requests and their variants. Unlike the user's own requests, they can be saved.</summary>
    public List<(Site Site, DrillRequest Request)> Discovered { get; } = [];

    /// <summary>Gets the visits that coincided with Redis traffic, but aren't repeated.</summary>
    public List<Visit> Omitted { get; } = [];

    /// <summary>Gets the time that the slowest site needed before it responded.</summary>
    public TimeSpan StartDelay { get; private set; }

    private TimeProvider Time => session.Clock.Time;

    /// <summary>Runs the survey.</summary>
    /// <param name="discovers">Whether to look for requests.</param>
    /// <param name="varies">Whether to add variants that miss a cache to the listed requests too.</param>
    /// <param name="cancellationToken">A token to cancel the survey.</param>
    public async Task RunAsync(bool discovers, bool varies, CancellationToken cancellationToken)
    {
        foreach (var app in session.Candidates.Where(app => discovers && app is { Origin: not null, IsRunning: true }))
        {
            var urls = app.Instances.Values.SelectMany(instance => instance.Urls, (_, url) => url.Url);
            var site = new Site(app.Name, app.Origin!)
            {
                Urls = [.. urls],
                IsReady = app.Health is not null || !app.UsesRedis,
                KeepsAlive = RequestPlan.KeepsAlive(app.Resource!),
            };
            Crawlers[app] = new(site, route => IsAllowed(ProposedAction.ForRequest(app.Name, route)), Time);
        }

        var start = Time.GetTimestamp();
        await Task.WhenAll(Crawlers.Values.Select(crawler => crawler.WaitAsync(cancellationToken))).ConfigureAwait(false);
        StartDelay = Time.GetElapsedTime(start);
        await Task.WhenAll(Crawlers.Values.Select(crawler => crawler.StartAsync(cancellationToken))).ConfigureAwait(false);
        await _meter.SampleBackgroundAsync(cancellationToken).ConfigureAwait(false);
        await LimitAsync(limit => MeasureListedAsync(varies, limit), cancellationToken).ConfigureAwait(false);
        var sightings = await CrawlAsync(cancellationToken).ConfigureAwait(false);
        await LimitAsync(limit => MeasureDiscoveredAsync(sightings, limit), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Updates the measurements of listed requests that used Redis only on their first call. Call this method only while the recorder is
    /// stopped.
    /// </summary>
    /// <remarks>Listed requests are sent from the start, so their first calls have already filled any memory tier.</remarks>
    public void AddFirstCalls()
    {
        var explained = Measurements.SelectMany(one => one.Signals).Union(_meter.Background).ToList();
        foreach (var (index, reach) in Measurements.Index().Where(one => one.Item.Kind == ReachKind.None).ToList())
        {
            var app = session.Candidates.First(one => one.Name == reach.App);
            var first = app.Timeline.Requests.GetValueOrDefault(reach.Label)?.Find(result => result.IsSuccess);
            (string, Signal)[] reads =
            [
                .. from called in _meter.GetCalled(app)
                   from signal in called.Timeline.GetPeriod(0, first?.End + (2 * AppSample.Interval) ?? 0).Signals
                   where signal is { Kind: SignalKind.Read, Pattern: not null }
                       && !explained.Exists(one => one.App == called.Name && (one.Signal == signal || one.Signal.Covers(signal)))
                   select (called.Name, signal),
            ];
            Measurements[index] = reads.Length > 0 ? reach with { Kind = ReachKind.Once, Signals = reads } : reach;
        }
    }

    private static bool HasFound(List<Sighting> sightings) => sightings.Exists(one => one.Visit.IsSuccess && one.Commands.Length > 0);

    private static async Task LimitAsync(Func<CancellationToken, Task> measure, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MeasureTime);
        await measure(limit.Token).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    private bool? IsAllowed(ProposedAction request) =>
        session.Confirmation.Answer.Allows(request) ? true : session.Confirmation.Answer.Denies(request) ? false : null;

    private async Task MeasureListedAsync(bool varies, CancellationToken limit)
    {
        List<(DrilledApp App, SingleRequest Traffic)> cached = [];
        foreach (var (app, loop) in session.Apps.SelectMany(app => app.Requests, (app, loop) => (app, loop)))
        {
            Measurements.AddRange(await _meter.MeasureAsync(app, loop, [], limit).ConfigureAwait(false));
            if (varies && loop.Traffic is SingleRequest { Request.Method: "GET" } single && !Targets.IsAction(single.Request.Target)
                && Measurements[^1].Kind is ReachKind.None or ReachKind.Once or ReachKind.Reads)
            {
                cached.Add((app, single));
            }
        }

        bool Writes(DrilledApp app) => Measurements.Exists(one => one.App == app.Name && one.Kind == ReachKind.Writes);
        foreach (var (app, single) in cached.FindAll(one => !Writes(one.App)).Take(MaxKept.Total))
        {
            // The user chose the request's values, so only a parameter is added.
            await VaryAsync(app, single, UniqueRequests.Create(single.Request, route: null).Take(1), limit).ConfigureAwait(false);
        }
    }

    /// <summary>Crawls the sites, and returns the usable visits that coincided with Redis traffic.</summary>
    private async Task<List<Sighting>> CrawlAsync(CancellationToken cancellationToken)
    {
        List<Sighting> sightings = [];
        await VisitAsync(sightings, cancellationToken).ConfigureAwait(false);

        // An API operation that didn't respond might be an event stream that never ends. Retry it only if it used Redis, or if no other URL
        // used Redis. A request that used Redis and then failed may work now that the cache is filled.
        var failed = sightings
            .Where(one => one.Visit.Status is null or ['5', ..])
            .Where(one => one.Visit.Route is null || one.Commands.Length > 0 || !HasFound(sightings))
            .OrderBy(one => one.Commands.Length == 0).Take(MaxRepeated).ToList();
        if (failed.Count > 0)
        {
            failed.ForEach(one => Crawlers[one.App].Repeat(one.Visit));
            await VisitAsync(sightings, cancellationToken).ConfigureAwait(false);
        }

        return sightings.FindAll(one => one.Visit.IsSuccess || (one.Visit.FindsNothing && one.Commands.Length > 0));
    }

    /// <summary>Visits the sites in turn, and adds the visits that received no response or coincided with Redis traffic.</summary>
    private async Task VisitAsync(List<Sighting> sightings, CancellationToken cancellationToken)
    {
        var spent = TimeSpan.Zero;
        while (spent < (HasFound(sightings) ? CrawlTime.Normal : CrawlTime.Max)
            && Crawlers.Where(one => !one.Value.IsDone).OrderBy(one => one.Value.Visits.Count).FirstOrDefault() is ({ } app, { } crawler))
        {
            var start = Time.GetTimestamp();
            var (visit, usage) = await _meter.ObserveAsync(app, () => crawler.VisitNextAsync(cancellationToken)).ConfigureAwait(false);
            spent += new[] { Time.GetElapsedTime(start), MaxCharge }.Min();

            // Include the commands of earlier attempts. One that timed out might have filled an in-memory cache, so that the retry doesn't
            // use Redis.
            var commands = sightings.Where(one => one.App == app && one.Visit.Target == visit?.Target).SelectMany(one => one.Commands)
                .Union(usage.Commands.Keys).ToList();
            if (visit is not null && (visit.Status is null || commands.Count > 0))
            {
                sightings.Add(new(app, visit, [.. commands.Except(_meter.Background)]));
            }
        }
    }

    private async Task MeasureDiscoveredAsync(List<Sighting> sightings, CancellationToken limit)
    {
        // Each different use of Redis comes before a second example of any.
        var ordered = sightings.OrderBy(one => one.Commands.Length == 0).DistinctBy(one => (one.App, Targets.GetShape(one.Visit.Target)))
            .DistinctBy(one => (one.App, one.Visit.Request.Label)).Where(one => !one.App.Labels.Contains(one.Visit.Request.Label))
            .GroupBy(one => (one.App, string.Join(' ', one.Commands.Select(command => $"{command}").Order(StringComparer.Ordinal))))
            .SelectMany(alike => alike.Index()).OrderBy(one => (one.Item.Commands.Length == 0, one.Index));
        List<(DrilledApp App, Visit Visit, SingleRequest Traffic, ReachKind Kind)> kept = [];
        foreach (var (index, (app, visit, commands)) in ordered)
        {
            if (kept.Count >= MaxKept.Total || (commands.Length > 0 ? index >= MaxKept.Alike : limit.IsCancellationRequested))
            {
                Omitted.Add(visit);
                continue;
            }

            var traffic = new SingleRequest(visit.Request.Label, visit.Request, visit.Site.Origin, visit.Site.Visitor, Time)
            {
                AcceptsNotFound = visit.FindsNothing,
            };
            var measured = (await _meter.MeasureAsync(app, new(traffic), commands, limit).ConfigureAwait(false))[0];
            if (measured is { Kind: ReachKind.Unmeasured or >= ReachKind.Once, Signals.Count: > 0 })
            {
                kept.Add((app, visit, traffic, measured.Kind));
                Added.Add((app, traffic));
                Discovered.AddRange(visit.IsSuccess ? [(visit.Site, visit.Saved)] : []);
            }

            Measurements.AddRange(measured.Signals.Count > 0 ? [measured] : []);
        }

        foreach (var (app, visit, traffic, _) in kept.Where(one => one.Kind != ReachKind.Writes && session.Confirmation.AllowsCacheMisses))
        {
            var variants = UniqueRequests.Create(visit.Request, visit.Route);
            if (await VaryAsync(app, traffic, variants, limit).ConfigureAwait(false) is { } kind && visit.IsSuccess)
            {
                Discovered.AddRange(UniqueRequests.Create(visit.Saved, visit.Route).Where(one => one.Kind == kind)
                    .Select(one => (visit.Site, one.Request)));
            }
        }
    }

    /// <summary>Adds the first variant of a request that writes each time. Returns its kind, or null if there is none.</summary>
    private async Task<string?> VaryAsync(
        DrilledApp app, SingleRequest original, IEnumerable<(string, DrillRequest)> variants, CancellationToken limit)
    {
        foreach (var (kind, request) in variants)
        {
            var variant = original.With($"{original.Labels[0]} ({kind})", request);
            if (await _meter.MeasureAsync(app, new(variant), [], limit).ConfigureAwait(false) is [{ Kind: ReachKind.Writes } measured])
            {
                Measurements.Add(measured);
                Added.Add((app, variant));
                return kind;
            }
        }

        return null;
    }

    /// <summary>Holds a visit, and the commands that coincided with it and aren't background traffic.</summary>
    private sealed record Sighting(DrilledApp App, Visit Visit, (string App, Signal Signal)[] Commands);
}
