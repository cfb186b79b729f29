using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing;

/// <summary>Specifies the faults that <see cref="RedisExplorer"/> injects.</summary>
[Flags]
public enum ExplorerFaults
{
    /// <summary>No faults. Only the orders of the commands are explored.</summary>
    None = 0,

    /// <summary>The connection closes before Redis receives a command.</summary>
    DropRequest = 1,

    /// <summary>Redis runs a command, and the connection closes before the reply arrives.</summary>
    DropReply = 2,

    /// <summary>The actor stops after a step, without running its <see langword="catch"/> or <see langword="finally"/> blocks.</summary>
    Crash = 4,

    /// <summary>Redis rejects a write with <c>READONLY</c>, or a read with <c>LOADING</c>.</summary>
    ErrorReply = 8,

    /// <summary>The faults that lose no acknowledged data.</summary>
    Default = DropRequest | DropReply | Crash | ErrorReply,

    /// <summary>Before a command, time passes until one of its keys expires. See <see cref="ExplorerOptions.MaxPause"/>.</summary>
    Expiration = 16,

    /// <summary>Before a command, one of its keys is evicted, whether or not the key has an expiration.</summary>
    Eviction = 32,

    /// <summary>Before a command, a failover undoes the last one, two, or three writes. The connections stay usable.</summary>
    LossyFailover = 64,

    /// <summary>All faults.</summary>
    All = Default | Expiration | Eviction | LossyFailover,
}

/// <summary>Specifies the faults and the limits of an exploration.</summary>
public sealed record ExplorerOptions
{
    /// <summary>The maximum value of each duration.</summary>
    internal static readonly TimeSpan MaxTime = TimeSpan.FromDays(365);

    /// <summary>Gets the faults to inject. The default is <see cref="ExplorerFaults.Default"/>.</summary>
    public ExplorerFaults Faults { get; init; } = ExplorerFaults.Default;

    /// <summary>Gets the maximum number of faults in one run, from 0 to 10. The default is 1.</summary>
    public int MaxFaults { get; init => field = InRange(value, 0, 10, nameof(MaxFaults)); } = 1;

    /// <summary>Gets the number of runs after which the search stops and is inconclusive. The default is 20,000.</summary>
    public int MaxRuns { get; init => field = InRange(value, 1, int.MaxValue, nameof(MaxRuns)); } = 20_000;

    /// <summary>Gets the time after which the search stops and is inconclusive. The default is 2 minutes.</summary>
    public TimeSpan MaxDuration { get; init => field = Positive(value, nameof(MaxDuration)); } = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Gets the maximum time by which <see cref="ExplorerFaults.Expiration"/> advances the server's clock. Keys with a longer TTL don't
    /// expire, and the result has a warning. The default is 1 minute.
    /// </summary>
    public TimeSpan MaxPause { get; init => field = Positive(value, nameof(MaxPause)); } = TimeSpan.FromMinutes(1);

    /// <summary>Gets how long to wait for an actor that makes no progress when no other actor can run. The default is 5 seconds.</summary>
    public TimeSpan HangTimeout { get; init => field = Positive(value, nameof(HangTimeout)); } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets a value indicating whether a run fails if a key is missing its expiration after the race. The expected expirations come from
    /// running the actors one at a time. The default is <see langword="true"/>.
    /// </summary>
    public bool CheckExpirations { get; init; } = true;

    /// <summary>Gets a value indicating whether an inconclusive search returns its result instead of throwing.</summary>
    public bool AllowInconclusive { get; init; }

    /// <summary>Gets the token of a run to replay, or <see langword="null"/> to search all runs.</summary>
    /// <exception cref="FormatException">The value isn't a token.</exception>
    public string? Replay { get; init => field = value is null ? null : $"{ReplayToken.Parse(value)}"; }

    /// <summary>
    /// Gets the callback that receives the text of a result that has warnings or is inconclusive, unless the result is thrown. The default
    /// is <see langword="null"/>, which writes the text to standard error and to the output of <c>dotnet test</c>.
    /// </summary>
    public Action<string>? Output { get; init; }

    /// <summary>Gets a value indicating whether equivalent orders are skipped. Tests turn this off to check the reduction.</summary>
    internal bool Reduces { get; init; } = true;

    private static TimeSpan Positive(TimeSpan value, string name) =>
        InRange(value, TimeSpan.FromMilliseconds(1), MaxTime, name);

    private static T InRange<T>(T value, T min, T max, string name)
        where T : IComparable<T>
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(value, min, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value, max, name);
        return value;
    }
}
