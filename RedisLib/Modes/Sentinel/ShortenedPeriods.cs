using System.Globalization;
using RedisLib.Administration;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Temporarily shortens the sentinels' polling intervals (info-period, publish-period, and ask-period) during setup or a manual failover.
/// </summary>
/// <remarks>
/// By default, sentinels send INFO every ten seconds and hello messages every two seconds. Versions before Redis 7 don't support SENTINEL
/// DEBUG and keep these defaults.
/// </remarks>
internal sealed class ShortenedPeriods : IAsyncDisposable
{
    /// <summary>The intervals to use during setup. They can be very short, because no replica is promoted at that stage.</summary>
    private static readonly IReadOnlyDictionary<string, int> WhileForming = Milliseconds(info: 100);

    /// <summary>
    /// The intervals to use during a failover. The INFO interval can't be too short, because a sentinel promotes only a replica whose last
    /// INFO reply is less than three intervals old.
    /// </summary>
    private static readonly IReadOnlyDictionary<string, int> WhileFailingOver = Milliseconds(info: 1000);

    private readonly AdministeredNodes _nodes;
    private readonly Dictionary<RedisEndpoint, IReadOnlyDictionary<string, string>> _periodsBefore = [];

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
        BeginAsync(nodes, WhileFailingOver, cancellationToken);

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
                    await shortened.SetAsync(sentinel, period => periods[period].ToString(CultureInfo.InvariantCulture), cancellationToken)
                        .ConfigureAwait(false);
                }
            }
            catch (RedisConnectionException)
            {
                // Skip an unreachable sentinel. A later step that waits for it reports the error.
            }
        }

        return shortened;
    }

    private async Task SetAsync(RedisEndpoint sentinel, Func<string, string> valueOf, CancellationToken cancellationToken)
    {
        RedisArgument[] arguments = ["DEBUG", .. WhileForming.Keys.SelectMany(period => new RedisArgument[] { period, valueOf(period) })];
        _ = await _nodes[sentinel].SendAsync(RedisCommand.Create("SENTINEL", arguments), cancellationToken).ConfigureAwait(false);
    }

    private static Dictionary<string, int> Milliseconds(int info) => new(StringComparer.Ordinal)
    {
        ["info-period"] = info,
        ["publish-period"] = 100,
        ["ask-period"] = 100,
    };
}
