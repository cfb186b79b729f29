using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Represents something that a drill judges: a resource with all of its replicas, or a test's traffic callback.</summary>
/// <param name="resource">The resource, or null for the callback.</param>
/// <param name="usesRedis">Whether the resource references Redis. If not, it only receives requests.</param>
internal sealed partial class DrilledApp(IResource? resource, bool usesRedis)
{
    public const string CallbackName = "(traffic)";

    /// <summary>The maximum number of distinct errors that are taken from the log between two samples.</summary>
    private const int MaxLoggedErrors = 8;

    /// <summary>The number of characters at the start of a log line that are searched.</summary>
    private const int MaxLineLength = 500;

    private readonly ConcurrentDictionary<string, CustomResourceSnapshot> _instances = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _loggedErrors = new(StringComparer.Ordinal);
    private HashSet<(string Id, DateTime? Created, DateTime? Started)> _stopped = [];

    public string Name => resource?.Name ?? CallbackName;

    public IResource? Resource => resource;

    public bool UsesRedis => usesRedis;

    /// <summary>Gets the names of the resources that the app refers to.</summary>
    public IReadOnlySet<string> References { get; init; } = new HashSet<string>(StringComparer.Ordinal);

    public AppTraffic Traffic { get; } = new();

    public IReadOnlyList<ClientLibrary> Clients => Traffic.Clients;

    public List<RequestLoop> Requests { get; } = [];

    /// <summary>Gets the latest state of each replica, keyed by resource ID.</summary>
    public IReadOnlyDictionary<string, CustomResourceSnapshot> Instances => _instances;

    public bool IsRunning => _instances.All(one => NodeStates.IsRunning(one.Value.State?.Text) && !WasStopped(one));

    public bool IsWaiting => _instances.Values.Any(snapshot => snapshot.State?.Text == KnownResourceStates.Waiting);

    public bool IsStopped => _instances.Values.Select(snapshot => snapshot.State?.Text)
        .All(state => state == KnownResourceStates.NotStarted || KnownResourceStates.TerminalStates.Contains(state));

    public bool HasExited => Exited is not null;

    /// <summary>Gets a value indicating whether a replica has exited or has failed to start.</summary>
    public bool HasEnded => HasExited || _instances.Values.Any(snapshot => snapshot.State?.Text == KnownResourceStates.FailedToStart);

    private CustomResourceSnapshot? Exited => _instances.Where(one => !WasStopped(one)).Select(one => one.Value).FirstOrDefault(snapshot =>
        snapshot.State?.Text == KnownResourceStates.Exited || snapshot.State?.Text == KnownResourceStates.Finished);

    /// <summary>Matches exception types and error codes. Nothing else is taken from a log, because it can contain data.</summary>
    [GeneratedRegex(
        @"\b([A-Z][A-Za-z]{2,50}(Exception|Error)|READONLY|NOSCRIPT|NOGROUP|WRONGPASS|NOAUTH|LOADING|OOM|ECONNREFUSED|ECONNRESET)\b",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex ErrorName { get; }

    /// <summary>Determines whether this app may call another one. A traffic callback may call any.</summary>
    public bool DependsOn(DrilledApp other) => other != this && (resource is null || References.Contains(other.Name));

    public void OnChanged(ResourceEvent change) => _instances[change.ResourceId] = change.Snapshot;

    /// <summary>Records that the drill has stopped the current replicas, so that their exits aren't findings.</summary>
    public void OnStopped() => _stopped = [.. _instances.Select(Identify)];

    public void OnLogged(string line)
    {
        var text = line.AsSpan(0, Math.Min(line.Length, MaxLineLength));
        foreach (var match in ErrorName.EnumerateMatches(text))
        {
            if (_loggedErrors.Count < MaxLoggedErrors)
            {
                _loggedErrors[text.Slice(match.Index, match.Length).ToString()] = true;
            }
        }
    }

    /// <summary>Returns the app's state, and its requests and logged errors since the previous call.</summary>
    public AppSample TakeSample(TimeSpan now)
    {
        var exited = Exited;
        return new(now)
        {
            Requests = [.. Requests.SelectMany(request => request.Take(now))],
            LoggedErrors = [.. _loggedErrors.Keys.Where(error => _loggedErrors.TryRemove(error, out _))],
            IsRunning = IsRunning,
            IsUnhealthy = _instances.Values.Any(snapshot => snapshot.HealthStatus == HealthStatus.Unhealthy),
            HasExited = exited is not null,
            ExitCode = exited?.ExitCode,
        };
    }

    /// <summary>
    /// Returns a value that is unique to each start of a replica. The creation time alone has a resolution of only one second.
    /// </summary>
    private static (string Id, DateTime? Created, DateTime? Started) Identify(KeyValuePair<string, CustomResourceSnapshot> instance) =>
        (instance.Key, instance.Value.CreationTimeStamp, instance.Value.StartTimeStamp);

    /// <summary>
    /// Determines whether a state describes a replica that the drill has stopped. Aspire can report one after its restart.
    /// </summary>
    private bool WasStopped(KeyValuePair<string, CustomResourceSnapshot> instance) => _stopped.Contains(Identify(instance));
}
