using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Measures the Redis traffic of requests by sending them one at a time. The request loops must be paused.</summary>
internal sealed class TrafficMeter(DrillSession session)
{
    /// <summary>The number of times that each request is sent. The median is reported.</summary>
    private const int Rounds = 3;

    /// <summary>The time to wait for commands that follow a response, such as the write to an output cache.</summary>
    private static readonly TimeSpan TrailingTime = TimeSpan.FromMilliseconds(20);

    /// <summary>The time for which the background traffic is sampled. It includes a tick of a one-second timer.</summary>
    private static readonly TimeSpan BackgroundTime = TimeSpan.FromMilliseconds(1100);

    /// <summary>Gets the commands that the apps send without any request.</summary>
    public HashSet<(string App, Signal Signal)> Background { get; } = [];

    private TimeProvider Time => session.Clock.Time;

    public async Task SampleBackgroundAsync(CancellationToken cancellationToken)
    {
        Take(session.Apps);
        await Task.Delay(BackgroundTime, Time, cancellationToken).ConfigureAwait(false);
        Background.UnionWith(Take(session.Apps).Commands.Keys);
    }

    /// <summary>Sends a request to an app, and returns its result and the traffic that coincided with it.</summary>
    public async Task<(T Result, Usage Usage)> ObserveAsync<T>(DrilledApp app, Func<Task<T>> send)
    {
        Take(GetCalled(app));
        var result = await send().ConfigureAwait(false);
        await Task.Delay(TrailingTime, Time, CancellationToken.None).ConfigureAwait(false);
        return (result, Take(GetCalled(app)));
    }

    /// <summary>Returns the reach and cost of each of a loop's requests.</summary>
    /// <param name="app">The app that receives the requests.</param>
    /// <param name="loop">The loop.</param>
    /// <param name="first">The commands that coincided with an earlier, first call.</param>
    /// <param name="limit">A token that ends the measurement without an exception.</param>
    public async Task<RequestReach[]> MeasureAsync(
        DrilledApp app, RequestLoop loop, IReadOnlyList<(string App, Signal Signal)> first, CancellationToken limit)
    {
        List<Round> rounds = [];
        for (var count = 0; count < Rounds && !limit.IsCancellationRequested; count++)
        {
            await loop.Traffic.RunAsync(SendAsync, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return
        [
            .. from label in loop.Traffic.Labels
               let own = rounds.FindAll(round => round.Label == label)
               let reach = Attribution.Classify(
                   new(app.Name, label, ReachKind.Unmeasured) { Signals = first },
                   own.ConvertAll(round => new RequestRound(round.Result, round.Busy.Commands, round.Idle.Commands)),
                   Background)
               let needsLogin = loop.Traffic is SingleRequest { NeedsLogin: true }
                   || reach.Status is "401" or "403" or RequestResult.NeedsLogin
               let cost = GetCost(own.FindAll(round => round.Result.IsSuccess))
               select reach with { Kind = needsLogin ? ReachKind.NeedsLogin : reach.Kind, Cost = cost },
        ];

        async Task<RequestResult> SendAsync(string label, Func<CancellationToken, Task<string>> send)
        {
            await session.Keys.DeleteAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var (result, busy) = await ObserveAsync(app, () => loop.SendOnceAsync(send, session.Clock, limit)).ConfigureAwait(false);
            var pause = Background.Count > 0 ? TimeSpan.FromSeconds(session.Clock.GetElapsed(result.Start)) : TrailingTime;
            await Task.Delay(pause, Time, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            rounds.AddRange(limit.IsCancellationRequested ? [] : [new Round(label, result, busy, Take(GetCalled(app)))]);
            return result;
        }
    }

    /// <summary>
    /// Returns an app and the apps that it might call. An app that doesn't use Redis is assumed to call all of the others.
    /// </summary>
    public DrilledApp[] GetCalled(DrilledApp app) =>
        [.. session.Apps.Where(other => other == app || !app.UsesRedis || app.DependsOn(other))];

    private static DrillRequestCost? GetCost(List<Round> rounds)
    {
        static long GetMedian(IEnumerable<long> values) => values.Order().ElementAt((values.Count() - 1) / 2);
        long Get(Func<TrafficTotals, long> select) => Math.Max(
            GetMedian(rounds.Select(round => select(round.Busy.Totals))) - GetMedian(rounds.Select(round => select(round.Idle.Totals))), 0);
        return rounds.Count == 0 ? null : new(rounds[0].Label, Get(one => one.Calls), Get(one => one.RoundTrips), Get(one => one.Bytes));
    }

    private static Usage Take(IReadOnlyList<DrilledApp> apps)
    {
        var taken = apps.Select(app => (app.Name, Usage: app.Traffic.TakeUsage())).ToList();
        return new(
            taken.Aggregate(default(TrafficTotals), (sum, app) => sum + app.Usage.Totals),
            taken.SelectMany(app => app.Usage.Commands, (app, one) => ((app.Name, one.Signal), one.Count)).ToDictionary());
    }

    /// <summary>Holds the Redis traffic in some period.</summary>
    public sealed record Usage(TrafficTotals Totals, IReadOnlyDictionary<(string App, Signal Signal), long> Commands);

    private sealed record Round(string Label, RequestResult Result, Usage Busy, Usage Idle);
}
