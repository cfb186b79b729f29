using System.Globalization;
using RedisLib.Administration;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Temporarily shortens the sentinels' polling intervals (info-period, publish-period, and ask-period) while a topology is changed.
/// </summary>
/// <remarks>
/// By default, sentinels send INFO every ten seconds and hello messages every two seconds. Versions before Redis 7 don't support SENTINEL
/// DEBUG and keep these defaults.
/// </remarks>
internal sealed class ShortenedPeriods : IAsyncDisposable
{
    /// <summary>The intervals to use during setup. They can be very short, because no replica is promoted at that stage.</summary>
    private static readonly IReadOnlyDictionary<string, int> WhileForming = Milliseconds(info: 100, publish: 100);

    /// <summary>
    /// The intervals for a running topology, except while a manual promotion is unannounced. The INFO interval can't be too short, because
    /// a sentinel promotes only a replica whose last INFO reply is less than three intervals old.
    /// </summary>
    private static readonly IReadOnlyDictionary<string, int> WhileReconfiguring = Milliseconds(info: 1000, publish: 100);

    /// <summary>
    /// The intervals for a sentinel that doesn't know the new master yet. The hello interval has its default value, because a sentinel
    /// demotes an unexpected master after four hello intervals. A shorter one could undo the promotion before it's announced.
    /// </summary>
    private static readonly IReadOnlyDictionary<string, int> WhilePromoting = Milliseconds(info: 1000, publish: 2000);

    private readonly AdministeredNodes _nodes;
    private readonly Dictionary<RedisEndpoint, IReadOnlyDictionary<string, string>> _periodsBefore = [];
    private readonly HashSet<RedisEndpoint> _withShortHelloInterval = [];

    private ShortenedPeriods(AdministeredNodes nodes) => _nodes = nodes;

    /// <summary>
    /// Shortens the intervals so that sentinels discover each other faster. Disposing the result restores the original intervals.
    /// </summary>
    public static Task<ShortenedPeriods> ForFormationAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
        BeginAsync(nodes, WhileForming, cancellationToken);

    /// <summary>
    /// Shortens the intervals so that sentinels detect role changes faster. Disposing the result restores the original intervals.
    /// </summary>
    public static Task<ShortenedPeriods> ForFailoverAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
        BeginAsync(nodes, WhilePromoting, cancellationToken);

    /// <summary>
    /// Shortens the intervals so that reset sentinels rediscover their peers faster and can still promote a replica. Disposing the result
    /// restores the original intervals.
    /// </summary>
    public static Task<ShortenedPeriods> ForMembershipAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
        BeginAsync(nodes, WhileReconfiguring, cancellationToken);

    /// <summary>Shortens the hello interval of sentinels that know the new master, so that they demote the old one sooner.</summary>
    /// <remarks>This method does nothing after the intervals have been restored.</remarks>
    public async Task SpeedUpDemotionAsync(IEnumerable<RedisEndpoint> sentinels, CancellationToken cancellationToken)
    {
        foreach (var sentinel in sentinels.Where(_periodsBefore.ContainsKey).Except(_withShortHelloInterval))
        {
            try
            {
                await SetAsync(sentinel, WhileReconfiguring, cancellationToken).ConfigureAwait(false);
                _withShortHelloInterval.Add(sentinel);
            }
            catch (RedisConnectionException)
            {
                // Any sentinel can demote the old master, and it does so with the default interval too.
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (sentinel, before) in _periodsBefore)
        {
            try
            {
                await SetAsync(sentinel, period => before[period], CancellationToken.None).ConfigureAwait(false);
            }
            catch (RedisConnectionException)
            {
                // The intervals aren't persisted, so a sentinel that is down restarts with its defaults.
            }
        }

        _periodsBefore.Clear();
    }

    private static async Task<ShortenedPeriods> BeginAsync(
        AdministeredNodes nodes, IReadOnlyDictionary<string, int> periods, CancellationToken cancellationToken)
    {
        var shortened = new ShortenedPeriods(nodes);
        foreach (var sentinel in nodes.Sentinels)
        {
            try
            {
                var before = await nodes[sentinel].SendAsync(RedisCommand.Create("SENTINEL", "DEBUG"), cancellationToken)
                    .ConfigureAwait(false);
                if (!before.IsError)
                {
                    shortened._periodsBefore[sentinel] = before.AsMap().ToDictionary(
                        period => period.Key.ToLowerInvariant(), period => period.Value.AsString(), StringComparer.Ordinal);
                    await shortened.SetAsync(sentinel, periods, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (RedisConnectionException)
            {
                // Skip an unreachable sentinel. A later step that waits for it reports the error.
            }
        }

        return shortened;
    }

    private Task SetAsync(RedisEndpoint sentinel, IReadOnlyDictionary<string, int> periods, CancellationToken cancellationToken) =>
        SetAsync(sentinel, period => periods[period].ToString(CultureInfo.InvariantCulture), cancellationToken);

    private async Task SetAsync(RedisEndpoint sentinel, Func<string, string> valueOf, CancellationToken cancellationToken)
    {
        RedisArgument[] arguments = ["DEBUG", .. WhileForming.Keys.SelectMany(period => new RedisArgument[] { period, valueOf(period) })];
        _ = await _nodes[sentinel].SendAsync(RedisCommand.Create("SENTINEL", arguments), cancellationToken).ConfigureAwait(false);
    }

    private static Dictionary<string, int> Milliseconds(int info, int publish) => new(StringComparer.Ordinal)
    {
        ["info-period"] = info,
        ["publish-period"] = publish,
        ["ask-period"] = 100,
    };
}
