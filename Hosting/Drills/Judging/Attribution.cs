using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds the apps' commands while one request ran, and during an equally long pause afterward.</summary>
internal sealed record RequestRound(
    RequestResult Result,
    IReadOnlyDictionary<(string App, Signal Signal), long> Busy,
    IReadOnlyDictionary<(string App, Signal Signal), long> Idle);

/// <summary>Separates the commands that a request causes from the apps' background traffic.</summary>
internal static class Attribution
{
    /// <summary>Returns what a request does with Redis.</summary>
    /// <param name="first">The request, with any commands that coincided with an earlier, first call.</param>
    /// <param name="rounds">The measurements.</param>
    /// <param name="background">The commands that the apps send without any request.</param>
    public static RequestReach Classify(
        RequestReach first, IReadOnlyList<RequestRound> rounds, IReadOnlySet<(string App, Signal Signal)> background)
    {
        RequestRound[] good = [.. rounds.Where(round => round.Result.IsSuccess)];
        if (2 * good.Length < rounds.Count)
        {
            return first with { Kind = ReachKind.Fails, Status = rounds.Last(round => !round.Result.IsSuccess).Result.Status };
        }

        bool IsCaused((string, Signal) command) => !background.Contains(command)
            || good.Min(round => round.Busy.GetValueOrDefault(command)) > good.Max(round => round.Idle.GetValueOrDefault(command));

        // A command that isn't awaited can arrive during the pause.
        var caused = Array.ConvertAll(good, round => round.Busy.Keys.Union(round.Idle.Keys).Where(IsCaused).ToList());
        bool IsUsual(Predicate<Signal> matches) => 2 * caused.Count(all => all.Exists(one => matches(one.Signal))) > good.Length;
        (string, Signal)[] signals = [.. first.Signals.Except(background).Union(caused.SelectMany(all => all))];
        return first with
        {
            Signals = signals,
            Kind = good.Length == 0 ? ReachKind.Unmeasured
                : IsUsual(signal => signal.Kind == SignalKind.Write) ? ReachKind.Writes
                : IsUsual(_ => true) ? ReachKind.Reads
                : signals.Length > 0 ? ReachKind.Once
                : ReachKind.None,
        };
    }
}
