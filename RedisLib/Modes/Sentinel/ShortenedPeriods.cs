using System.Globalization;
using RedisLib.Administration;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Shortens the periods of sentinels (info-period, publish-period, ask-period) while a topology forms or fails over by command. By
/// themselves they ask servers how they are every ten seconds and greet each other every two. Sentinels older than Redis 7 do
/// not know the command and take that time.
/// </summary>
internal sealed class ShortenedPeriods : IAsyncDisposable
{
    /// <summary>No replica is promoted during formation, so the age of an answer does not matter.</summary>
    private static readonly IReadOnlyDictionary<string, int> WhileForming = Milliseconds(info: 100);

    /// <summary>A sentinel promotes only a replica whose last answer is younger than three times the period in which it asks.</summary>
    private static readonly IReadOnlyDictionary<string, int> WhileFailingOver = Milliseconds(info: 1000);

    private readonly AdministeredNodes _nodes;
    private readonly Dictionary<RedisEndpoint, IReadOnlyDictionary<string, string>> _periodsBefore = [];

    private ShortenedPeriods(AdministeredNodes nodes) => _nodes = nodes;

    /// <summary>Lets sentinels find each other sooner; disposing of the result gives every sentinel its own periods back.</summary>
    public static Task<ShortenedPeriods> ToFormAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
        BeginAsync(nodes, WhileForming, cancellationToken);

    /// <summary>Lets sentinels see new roles sooner; disposing of the result gives every sentinel its own periods back.</summary>
    public static Task<ShortenedPeriods> ToFailOverAsync(AdministeredNodes nodes, CancellationToken cancellationToken) =>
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
                // The periods are not saved: a sentinel that went down comes back with its own.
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
                // The step that waits for a silent sentinel reports it.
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
