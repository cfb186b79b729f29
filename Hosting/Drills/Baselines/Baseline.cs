using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Baselines;

/// <summary>Describes what an app does when nothing fails.</summary>
/// <remarks>
/// The first run decides what is watched. Control runs on fresh data widen the range of normal behavior, and remove work that ends by
/// itself. A control run is disregarded for work that never looks normal in it, because damage outside Redis can outlast a restart.
/// </remarks>
internal sealed class Baseline
{
    /// <summary>The number of equal parts of a run. Something recurs if it happens in each of them.</summary>
    private const int Parts = 3;

    /// <summary>The longest interval, in seconds, at which regular work is considered frequent. See <see cref="GetMissing"/>.</summary>
    private const double MaxFrequentGap = 4;

    /// <summary>The end of a channel to which every SignalR hub subscribes. The hub's name precedes it.</summary>
    private const string SignalRGroups = ":internal:groups";

    /// <summary>The signals that the app produced only before the baseline, such as its startup commands.</summary>
    private readonly Signal[] _startupSignals;

    /// <summary>Initializes a new instance from the baseline phase, followed by any control runs.</summary>
    public Baseline(AppTimeline app, IReadOnlyList<Period> runs)
    {
        Runs = [runs[0], .. runs.Skip(1).Where(run => !run.Samples[^1].IsDown)];
        _startupSignals = [.. app.GetPeriod(0, First.Start).Signals.Except(First.Signals)];
        Signal[] recurring = [.. First.Signals.Where(Recurs)];

        // The signal for all keys is needed only if the keys vary too much for any one pattern to recur.
        Work = recurring.Except(recurring.Where(signal => signal.Pattern is not null).Select(signal => signal with { Pattern = null }))
            .Select(signal => (signal, Work: new WorkBaseline(GetRuns(signal))))
            .Where(one => !one.Work.HasFinished && !IsChance(one.signal)).ToDictionary();
        Subscriptions = (
            from signal in First.Signals
            where signal.Kind == SignalKind.Subscription
            let counts = GetRuns(signal).SelectMany(run => run.Waiting).ToArray()
            where counts.Min() > 0
            select (signal, (counts.Min(), counts.Max()))).ToDictionary();
        Requests = app.Requests.Keys.Where(label => Succeeds(label, First)).ToDictionary(label => label, DescribeRequest);
        FailingRequests = app.Requests.Keys.Except(Requests.Keys).ToDictionary(
            label => label,
            label => First.GetRequests(label).LastOrDefault(one => one is { IsSuccess: false, Status: not null })?.Status ?? "too slow");
        Errors = First.Samples.SelectMany(sample => sample.Errors.Select(error => error.Code).Concat(sample.LoggedErrors)).ToHashSet();
    }

    public IReadOnlyList<Period> Runs { get; }

    public Period First => Runs[0];

    /// <summary>Gets the recurring commands and messages.</summary>
    public IReadOnlyDictionary<Signal, WorkBaseline> Work { get; }

    /// <summary>Gets the subscriptions that lasted throughout, each with the range of its count.</summary>
    public IReadOnlyDictionary<Signal, (int Min, int Max)> Subscriptions { get; }

    /// <summary>Gets the requests that succeeded regularly, keyed by label.</summary>
    public IReadOnlyDictionary<string, RequestBaseline> Requests { get; }

    /// <summary>Gets the last status of each request that didn't succeed regularly, keyed by label.</summary>
    public IReadOnlyDictionary<string, string> FailingRequests { get; }

    /// <summary>Gets the error codes and logged errors that appeared without a fault.</summary>
    public IReadOnlySet<string> Errors { get; }

    /// <summary>Gets a value indicating whether a warm-up or a pause may have kept a request from succeeding in each part.</summary>
    public bool IsDisturbed => Requests.Keys.Concat(FailingRequests.Keys).Any(label => First.GetRequests(label) is var results
        && results.LastOrDefault(result => result.Status is not null) is null or { IsSuccess: true }
        && (FailingRequests.ContainsKey(label) || CountParts(results.Where(one => one.IsSuccess).Select(one => one.End), First) < Parts));

    /// <summary>Gets a value indicating whether the app subscribed, or began its only work, too late in the run to be watched.</summary>
    public bool HasLateStart => First.Signals.Any(signal => signal.Kind == SignalKind.Subscription
        ? GetSeries(signal, First).Waiting is [var first, .., var last] && last > first
        : signal.IsWork && !WatchesRedis && First.GetSeries(signal) is { Sightings.Length: > 1 } series
            && series.IdleTime < series.Duration / Parts);

    public bool IsRunning => !First.Samples[^1].IsDown;

    public bool IsHealthy => !First.Samples.Any(sample => sample.IsUnhealthy);

    /// <summary>Gets the commands, messages, and subscriptions that can show a recovery.</summary>
    public IEnumerable<Signal> Watched => Work.Keys.Where(signal => signal.IsWork).Concat(Subscriptions.Keys);

    public bool WatchesRedis => Watched.Any();

    /// <summary>Gets a value indicating whether any command or message is watched. Subscriptions don't count.</summary>
    public bool WatchesWork => Work.Keys.Any(signal => signal.IsWork);

    public bool WatchesWrites => Work.Keys.Any(signal => signal.IsStored);

    /// <summary>
    /// Gets the subscriptions of the SignalR hubs that have no connected client and don't publish regularly. If Redis is down at startup,
    /// such a hub subscribes only when its first client connects.
    /// </summary>
    public IEnumerable<Signal> OnDemand =>
        from groups in Subscriptions.Keys
        where groups.Pattern?.EndsWith(SignalRGroups, StringComparison.Ordinal) == true
        let hub = $"{groups.Pattern![..^SignalRGroups.Length]}:"
        let channels = Watched.Where(signal => signal.Pattern?.StartsWith(hub, StringComparison.Ordinal) == true)
        where !channels.Any(signal => signal.Command == "PUBLISH" || signal.Pattern!.Contains(":connection:"))
        from subscription in channels.Intersect(Subscriptions.Keys)
        select subscription;

    /// <summary>Returns the series of a watched signal in a period, including any signals that have taken its place.</summary>
    public Series GetSeries(Signal signal, Period period) => period.GetSeries(GetEquivalents(signal, period));

    /// <summary>
    /// Returns the new signals that do the work of one that has ended. A restarted app can use keys with a new ID, and a client can choose
    /// another command for the same write. A deletion isn't such a command, because a cache can delete keys that it failed to write.
    /// </summary>
    public IEnumerable<Signal> GetSubstitutes(Signal signal, Period period) =>
        signal.Pattern is null || period.GetSeries(signal).IdleTime < period.Duration / 2
            ? []
            : period.Signals.Where(other => other.Kind == signal.Kind && other.Database == signal.Database && other.Pattern is not null
                && (other.Command == signal.Command || (other.Kind == SignalKind.Write && other.Pattern == signal.Pattern))
                && other.IsDeletion == signal.IsDeletion && !First.Has(other));

    /// <summary>
    /// Returns the watched signals that don't occur in a period. Infrequent or irregular work is included only if the app did none of its
    /// watched work. Startup commands are ignored.
    /// </summary>
    public IEnumerable<Signal> GetMissing(Period period)
    {
        bool IsAbsent(Signal signal) => period.GetSeries(GetEquivalents(signal, period).Except(_startupSignals)).Sightings.Length == 0;
        Signal[] absent = [.. Watched.Where(IsAbsent)];
        var isIdle = !Watched.Except(absent).Any(signal => signal.IsWork);
        return absent.Where(signal => isIdle || Work.GetValueOrDefault(signal) is null or { IsRegular: true, Gap: <= MaxFrequentGap });
    }

    private static int CountParts(IEnumerable<double> times, Period run) =>
        times.Select(time => Math.Min((int)((time - run.Start) * Parts / run.Duration), Parts - 1)).Distinct().Count();

    /// <summary>Determines whether a request succeeds in each part in which it was sent. A late timer can leave a part empty.</summary>
    private static bool Succeeds(string label, Period run) => run.GetRequests(label) is var results
        && Array.Exists(results, result => result.IsSuccess)
        && CountParts(results.Where(result => result.IsSuccess || result.Status is null).Select(result => result.Start), run)
            == CountParts(results.Select(result => result.Start), run);

    /// <summary>Determines whether sightings are too far apart to appear in each part, but may continue at the same pace.</summary>
    private static bool IsPeriodic(Series series) => series.LongestGap >= (series.Duration / (Parts + 1)) - (AppSample.Interval / 2)
        && Math.Max(series.Sightings[0] - series.Start, series.IdleTime) <= series.LongestGap + AppSample.Interval;

    private IEnumerable<Signal> GetEquivalents(Signal signal, Period period) =>
        GetSubstitutes(signal, period).Append(signal).Union(GetVariants(signal, period));

    /// <summary>Returns the signals that are counted with another one, because a random ID sometimes looks like a word.</summary>
    private IEnumerable<Signal> GetVariants(Signal signal, Period period) => period.Signals.Where(other =>
        signal.Kind == SignalKind.Subscription ? signal.Covers(other) || other.Covers(signal) : !First.Has(other) && signal.Covers(other));

    private bool Recurs(Signal signal) => First.GetSeries(signal) is var series && signal.Kind switch
    {
        SignalKind.Subscription or SignalKind.Miss => false,

        // Health checks and keepalives are less frequent, and can pause while there is other traffic.
        SignalKind.Heartbeat => WorkBaseline.IsContinuous(series),
        _ => CountParts(series.Sightings.Select(time => time - (AppSample.Interval / 2)), First) == Parts || IsPeriodic(series),
    };

    /// <summary>Determines whether a read only seemed periodic, because it happened twice and then never in a control run.</summary>
    private bool IsChance(Signal signal) =>
        signal.Kind == SignalKind.Read && Runs.Count > 1 && GetRuns(signal) is [{ Sightings.Length: <= 2 }];

    private RequestBaseline DescribeRequest(string label)
    {
        var runs = Runs.Where(run => Succeeds(label, run))
            .Select(run => Array.FindAll(run.GetRequests(label), one => one.Status is not null && !one.IsRateLimited));
        var first = new RequestBaseline(runs.First());
        return new([.. runs.Where(first.Resembles).SelectMany(results => results)]);
    }

    private Series[] GetRuns(Signal signal) => [.. Runs.Select(run => GetSeries(signal, run)).Where(series => series.Sightings.Length > 0)];
}
