using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Represents something that a drill judges: a resource with all of its replicas, or a test's traffic callback.</summary>
/// <param name="resource">The resource, or null for the callback.</param>
/// <param name="usesRedis">Whether the resource references Redis. If not, it only receives requests.</param>
internal sealed partial class DrilledApp(IResource? resource, bool usesRedis)
{
    public const string CallbackName = "(traffic)";

    /// <summary>The maximum number of distinct errors that are taken from the log between two samples.</summary>
    private const int MaxLoggedErrors = 8;

    private const int MaxSettings = 200;

    /// <summary>The number of characters at the start of a log line that are searched.</summary>
    private const int MaxLineLength = 500;

    /// <summary>The seconds after which a health check that's still running counts as failed. It's below the settle time.</summary>
    private const double MaxHealthCheckTime = 4;

    private readonly ConcurrentDictionary<string, CustomResourceSnapshot> _instances = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _loggedErrors = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Id, DateTime? Created, DateTime? Started), bool> _stopped = [];
    private readonly HashSet<(string Id, DateTime? Created, DateTime? Started)> _recordedExits = [];
    private readonly ConcurrentQueue<double> _starts = [];
    private readonly ConcurrentDictionary<KeyValuePair<string, string>, bool> _settings = [];
    private IReadOnlyList<ClientLibrary>? _profiledClients;
    private volatile bool _isStopping;
    private double _probesHealthUntil;

    public string Name => resource?.Name ?? CallbackName;

    public IResource? Resource => resource;

    public bool UsesRedis => usesRedis;

    /// <summary>Gets the scheme, host, and port of the app, or null if it has no HTTP endpoint.</summary>
    public string? Origin => resource is null ? null : RequestPlan.GetOrigin(resource);

    /// <summary>Gets or sets a value indicating whether the app has turned out to be a job that runs once.</summary>
    public bool IsJob { get; set; }

    /// <summary>Gets a value indicating whether the app gets a verdict. A front end does only if it receives requests.</summary>
    public bool IsJudged => !IsJob && (usesRedis || Requests.Count > 0);

    /// <summary>Gets or sets a value indicating whether the drill restarts the app. That's true if it uses Redis or has failed.</summary>
    public bool IsManaged { get => IsJudged && (usesRedis || (resource is not null && (field |= HasExited))); set; }

    /// <summary>Gets the names of the resources that the app refers to, directly or through other apps.</summary>
    public IReadOnlySet<string> References { get; init; } = new HashSet<string>(StringComparer.Ordinal);

    public AppTraffic Traffic { get; } = new();

    public AppTimeline Timeline => field ??= new(Name)
    {
        UsesRedis = usesRedis,
        Dependencies = [.. References],
        Requests = Labels.ToDictionary(label => label, _ => new List<RequestResult>()),
    };

    /// <summary>Gets the loop that runs the app's health checks, or null if it has none.</summary>
    public RequestLoop? Health { get; init; }

    /// <summary>Gets or sets the latest levels of the queues that the app consumes.</summary>
    public IReadOnlyList<QueueLevel> Queues { get; set; } = [];

    public List<RequestLoop> Requests { get; } = [];

    public IEnumerable<string> Labels => Requests.SelectMany(loop => loop.Traffic.Labels);

    /// <summary>Gets the latest state of each replica, keyed by resource ID.</summary>
    public IReadOnlyDictionary<string, CustomResourceSnapshot> Instances => _instances;

    public bool IsRunning => _instances.All(one => NodeStates.IsRunning(one.Value.State?.Text) && !WasStopped(one));

    /// <summary>Gets a value indicating whether a replica may be running although Aspire hasn't reported its ID yet.</summary>
    public bool IsStarting => !_isStopping && _instances.Any(one => WasStopped(one) || (NodeStates.IsRunning(one.Value.State?.Text)
        ? ResourceIds.Get(one.Value) is null
        : !KnownResourceStates.TerminalStates.Contains(one.Value.State?.Text)));

    public bool IsWaiting => _instances.Values.Any(snapshot => snapshot.State?.Text == KnownResourceStates.Waiting);

    public bool IsStopped => _instances.Values.Except(Abandoned).Select(snapshot => snapshot.State?.Text)
        .All(state => state == KnownResourceStates.NotStarted || KnownResourceStates.TerminalStates.Contains(state));

    /// <summary>Gets the processes that took so long to shut down that the orchestrator no longer tracks them.</summary>
    public IEnumerable<CustomResourceSnapshot> Abandoned =>
        _instances.Values.Where(snapshot => snapshot.State?.Text == "Unknown" && !resource!.IsContainer());

    public bool HasExited => Exited.Any();

    /// <summary>Gets a value indicating whether a replica has exited or has failed to start.</summary>
    public bool HasEnded => HasExited || _instances.Values.Any(snapshot => snapshot.State?.Text == KnownResourceStates.FailedToStart);

    private IEnumerable<KeyValuePair<string, CustomResourceSnapshot>> Exited => _instances.Where(one => !_isStopping && !WasStopped(one)
        && (one.Value.State?.Text == KnownResourceStates.Exited || one.Value.State?.Text == KnownResourceStates.Finished));

    /// <summary>Matches exception types and error codes. Nothing else is taken from a log, because it can contain data.</summary>
    [GeneratedRegex(
        @"\b([A-Z][A-Za-z]{2,50}(Exception|Error)|READONLY|NOSCRIPT|NOGROUP|WRONGPASS|NOAUTH|LOADING|OOM|ECONNREFUSED|ECONNRESET)\b",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex ErrorName { get; }

    /// <summary>Matches a line that the startup hook has written.</summary>
    [GeneratedRegex("""Redis drill: (?<name>\w+) is "(?<value>.*)"\.""", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Setting { get; }

    /// <summary>Determines whether this app may call another one.</summary>
    public bool DependsOn(DrilledApp other) => other != this && References.Contains(other.Name);

    public void OnChanged(ResourceEvent change) => _instances[change.ResourceId] = change.Snapshot;

    public void OnStopping() => _isStopping = true;

    /// <summary>Records that the drill has stopped the current replicas, so that their exits aren't findings.</summary>
    public void OnStopped()
    {
        _instances.Select(Identify).ToList().ForEach(instance => _stopped[instance] = true);
        _isStopping = false;
        Traffic.ForgetQueues();
    }

    public void OnStarting(double now) => _starts.Enqueue(now);

    /// <summary>Returns the IDs of the replicas whose exits have been recorded, so that the caller can restart them.</summary>
    public string[] TakeExited() =>
        [.. Exited.Select(Identify).Where(one => _recordedExits.Contains(one) && _stopped.TryAdd(one, value: true)).Select(one => one.Id)];

    /// <summary>Runs the health checks every second until a point in time, and afterward until they pass.</summary>
    public void ProbeHealthUntil(double time)
    {
        _probesHealthUntil = time;
        Health?.IsPaused = false;
    }

    public void OnLogged(string line)
    {
        // Ignore settings until the drill has stopped the app once. Earlier log lines come from previous runs and can be outdated.
        var text = line.AsSpan(0, Math.Min(line.Length, MaxLineLength));
        if (!_stopped.IsEmpty && _settings.Count < MaxSettings && Setting.IsMatch(text) && Setting.Match(line).Groups is var groups)
        {
            _settings[new(groups["name"].Value, groups["value"].Value)] = true;
        }

        foreach (var match in ErrorName.EnumerateMatches(text))
        {
            if (_loggedErrors.Count < MaxLoggedErrors)
            {
                _loggedErrors[text.Slice(match.Index, match.Length).ToString()] = true;
            }
        }
    }

    /// <summary>Adds the app's latest requests, starts, and exits to its timeline, and returns its state.</summary>
    public AppSample TakeSample(double now, DrillClock clock)
    {
        Requests.ForEach(loop => loop.Traffic.Labels.ToList().ForEach(label => loop.CopyTo(label, Timeline.Requests[label], clock)));
        while (_starts.TryDequeue(out var start))
        {
            Timeline.Starts.Add(start);
        }

        Timeline.Exits.AddRange(Exited.Where(one => _recordedExits.Add(Identify(one)))
            .Select(one => new AppExit(now, one.Value.ExitCode, _instances.Keys.Count(id => string.CompareOrdinal(id, one.Key) < 0))));
        if (_profiledClients != Traffic.Clients)
        {
            Timeline.Profile = AppProfiler.Describe(resource, _profiledClients = Traffic.Clients);
        }

        var profile = Timeline.Profile with { Settings = [.. _settings.Keys] };
        var reported = profile.GetSetting("AddRedisResilience").Contains(bool.TrueString) ? AppFeatures.Resilience : AppFeatures.None;
        Timeline.Profile = profile with { Features = profile.Features | Traffic.Features | reported };
        lock (Traffic.Gate)
        {
            Timeline.Keys = Traffic.Entries.Describe(profile.GetSetting("InstanceName"));
        }

        return new(now)
        {
            LoggedErrors = [.. _loggedErrors.Keys.Where(error => _loggedErrors.TryRemove(error, out _))],
            Queues = Queues,
            IsDown = !IsRunning,
            IsUnhealthy = UpdateHealth(now, clock),
        };
    }

    /// <summary>Returns whether the app is unhealthy. The checks pause while they pass, so that they don't count as its work.</summary>
    private bool UpdateHealth(double now, DrillClock clock)
    {
        var isReported = _instances.Values.Any(snapshot => snapshot.HealthStatus == HealthStatus.Unhealthy);
        if (Health is null)
        {
            return isReported;
        }

        Health.CopyTo(HealthProbe.Label, Timeline.HealthChecks, clock);
        var isHealthy = Timeline.HealthChecks
            .FindLast(check => check.Status is not null || check.Duration > MaxHealthCheckTime) is { IsSuccess: true };
        Health.IsPaused = now > _probesHealthUntil && isHealthy && !isReported && Timeline.HealthChecks[^1].Status is not null;
        return !isHealthy;
    }

    /// <summary>
    /// Returns a value that is unique to each start of a replica. The creation time alone has a resolution of only one second.
    /// </summary>
    private static (string Id, DateTime? Created, DateTime? Started) Identify(KeyValuePair<string, CustomResourceSnapshot> instance) =>
        (instance.Key, instance.Value.CreationTimeStamp, instance.Value.StartTimeStamp);

    /// <summary>
    /// Determines whether a state describes a replica that the drill has stopped. Aspire can report one after its restart.
    /// </summary>
    private bool WasStopped(KeyValuePair<string, CustomResourceSnapshot> instance) => _stopped.ContainsKey(Identify(instance));
}
