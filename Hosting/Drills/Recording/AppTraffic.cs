using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Collects what the connections of one app do between two samples. Callers must hold <see cref="Gate"/>.</summary>
internal sealed partial class AppTraffic
{
    /// <summary>The maximum number of distinct signals. Further commands are counted for all keys, or not at all.</summary>
    private const int MaxSignals = 1000;

    private const int MaxClients = 8;

    /// <summary>The maximum length of the name or version that a client reports.</summary>
    private const int MaxClientBytes = 200;

    /// <summary>The maximum number of signals for all keys that are added after <see cref="MaxSignals"/> is reached.</summary>
    private const int MaxGeneralSignals = 200;

    /// <summary>The maximum number of queues that are inspected, in total and for one key pattern.</summary>
    private static readonly (int Total, int PerPattern) MaxQueues = (32, 16);

    private readonly Dictionary<(SignalKind Kind, string Command, string? Pattern, int Database), Activity> _activities = [];
    private readonly List<Signal> _signals = [];
    private readonly Dictionary<(int Signal, int Process), (int Count, int Waiting)> _counts = [];
    private readonly Dictionary<string, ErrorCount> _errors = new(StringComparer.Ordinal);
    private volatile ClientLibrary[] _clients = [];
    private volatile ConsumedQueue[] _queues = [];
    private int _attempts;
    private int _sampledAttempts;

    public Lock Gate { get; } = new();

    public KeyPatterns Patterns { get; } = new();

    public CacheEntries Entries { get; } = new();

    public IReadOnlyList<ClientLibrary> Clients => _clients;

    /// <summary>Gets or sets the libraries that the app's commands have revealed. A reader needn't hold the lock.</summary>
    public AppFeatures Features { get; set; }

    /// <summary>Gets or sets a callback that receives the database and the first key of each command.</summary>
    public Action<int, ReadOnlySpan<byte>>? OnKeyUsed { get; set; }

    /// <summary>Gets the queues, each in its most frequent role. An app can also move jobs from a processing list back.</summary>
    public IEnumerable<ConsumedQueue> Queues => _queues.OrderByDescending(queue => queue.Uses)
        .DistinctBy(queue => (queue.Database, Convert.ToHexString(queue.Key), Convert.ToHexString(queue.Group)));

    /// <summary>Gets or sets the traffic since the last call to <see cref="TakeUsage"/>.</summary>
    public TrafficTotals Totals { get; set; }

    /// <summary>Gets or sets a value indicating whether a connection had traffic that couldn't be parsed.</summary>
    public bool HasUnreadableTraffic { get; set; }

    /// <summary>Gets the number of connections that the app has opened, including those that were reset at once.</summary>
    public int Attempts => Volatile.Read(ref _attempts);

    /// <summary>Matches the default client name of StackExchange.Redis, which is all that its older versions report.</summary>
    [GeneratedRegex(@"\((?<name>SE\.Redis)-v(?<version>\d+\.\d+\.\d+)", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex DefaultName { get; }

    /// <summary>Matches a library name without the suffixes that wrappers add, and a version without its build number.</summary>
    [GeneratedRegex(
        @"^(?<name>SE\.Redis|[A-Za-z][\w.-]{0,39})\S* (?<version>\d{1,5}(\.\d{1,5}){0,2})",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex NameAndVersion { get; }

    /// <summary>Returns the activity for a command and a key pattern, or null if there are too many.</summary>
    public Activity? GetActivity(SignalKind kind, string command, string? pattern, int database = 0)
    {
        if (_activities.TryGetValue((kind, command, pattern, database), out var known))
        {
            return known;
        }

        var forAllKeys = pattern is null || kind == SignalKind.Subscription ? null : GetActivity(kind, command, pattern: null, database);
        if (_signals.Count >= MaxSignals + (forAllKeys is null ? MaxGeneralSignals : 0))
        {
            return forAllKeys;
        }

        _signals.Add(new(kind, command, pattern, database));
        return _activities[(kind, command, pattern, database)] = new(_signals.Count - 1, _signals[^1], forAllKeys);
    }

    /// <summary>Adds to the counts of an activity, and to those of the same command on any key.</summary>
    public void Count(Activity? activity, int process, int count = 1, int waiting = 0)
    {
        for (; activity is not null; activity = activity.ForAllKeys)
        {
            ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, (activity.Index, process), out _);
            activity.Unmetered += count;
            sum = (sum.Count + count, sum.Waiting + waiting);
        }
    }

    public void OnError(string code, Activity? activity) =>
        _errors[code] = new(code, activity?.Description ?? "its handshake", 1 + (_errors.GetValueOrDefault(code)?.Count ?? 0));

    /// <summary>Counts a new connection. This method is thread-safe.</summary>
    public void OnConnecting() => Interlocked.Increment(ref _attempts);

    /// <summary>Remembers a queue that the app consumes, so that its length can be read.</summary>
    public void OnConsuming(QueueKind kind, int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> group = default)
    {
        foreach (var queue in _queues)
        {
            if (queue.Database == database && key.SequenceEqual(queue.Key) && group.SequenceEqual(queue.Group) && queue.Kind == kind)
            {
                queue.Uses++;
                return;
            }
        }

        var name = group.IsEmpty ? Patterns.Get(key) : $"{Patterns.Get(key)} in the consumer group {Patterns.Get(group)}";
        if (!key.IsEmpty && _queues.Length < MaxQueues.Total && _queues.Count(queue => queue.Name == name) < MaxQueues.PerPattern)
        {
            _queues = [.. _queues, new(name, kind, database, key.ToArray(), group.ToArray())];
        }
    }

    /// <summary>Forgets the queues of an app that has stopped, because their names can change with each start.</summary>
    public void ForgetQueues() => _queues = [];

    /// <summary>Returns and resets the traffic totals and the counts of successful commands. This method is thread-safe.</summary>
    public (TrafficTotals Totals, List<(Signal Signal, long Count)> Commands) TakeUsage()
    {
        lock (Gate)
        {
            var used = _activities.Values
                .Where(one => one is { Unmetered: > 0, Signal: { Kind: SignalKind.Read or SignalKind.Write, Pattern: not null } }).ToList();
            var usage = (Totals, used.ConvertAll(activity => (activity.Signal, activity.Unmetered)));
            Totals = default;
            used.ForEach(activity => activity.Unmetered = 0);
            return usage;
        }
    }

    /// <summary>Records the library in a client's name. The name itself isn't kept, because it can be anything.</summary>
    public void OnClientName(ReadOnlySpan<byte> name) => AddClient(DefaultName.Match(GetText(name)));

    public void OnLibrary(string name, string version) => AddClient(NameAndVersion.Match($"{name} {version}"));

    /// <summary>Adds the commands and errors since the previous call to a sample, and the new signals to a list.</summary>
    public AppSample AddTo(AppSample sample, List<Signal> signals)
    {
        var opened = Attempts - _sampledAttempts;
        sample = sample with
        {
            Counts = _counts.Select(one => new SignalCount(one.Key.Signal, one.Key.Process, one.Value.Count, one.Value.Waiting)).ToArray(),
            Errors = _errors.Values.ToArray(),
            Connections = sample.Connections with { Opened = opened },
        };
        signals.AddRange(_signals.Skip(signals.Count));
        _sampledAttempts += opened;
        _counts.Clear();
        _errors.Clear();
        return sample;
    }

    public static string GetText(ReadOnlySpan<byte> bytes) => Encoding.ASCII.GetString(bytes[..Math.Min(bytes.Length, MaxClientBytes)]);

    private void AddClient(Match match)
    {
        var name = match.Groups["name"].Value;
        var client = new ClientLibrary(name == "SE.Redis" ? "StackExchange.Redis" : name, match.Groups["version"].Value);
        if (match.Success && _clients.Length < MaxClients && !_clients.Contains(client))
        {
            _clients = [.. _clients, client];
        }
    }
}

/// <summary>Holds the amount of Redis traffic in some period.</summary>
internal readonly record struct TrafficTotals(long Calls = 0, long RoundTrips = 0, long Bytes = 0)
{
    public static TrafficTotals operator +(TrafficTotals left, TrafficTotals right) =>
        new(left.Calls + right.Calls, left.RoundTrips + right.RoundTrips, left.Bytes + right.Bytes);
}

/// <summary>Represents a signal that is being recorded.</summary>
/// <param name="Index">The index of the signal in the timeline.</param>
/// <param name="Signal">The signal.</param>
/// <param name="ForAllKeys">The combined activity of this command on all keys, or null if this instance is the combined activity.</param>
internal sealed record Activity(int Index, Signal Signal, Activity? ForAllKeys)
{
    public string Description { get; } = Signal.ToString();

    /// <summary>Gets or sets the count since the last call to <see cref="AppTraffic.TakeUsage"/>.</summary>
    public long Unmetered { get; set; }
}
