using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Measures the Redis traffic of each request by sending it alone, and subtracting the apps' background traffic.</summary>
internal static class RequestProfiler
{
    /// <summary>The number of times that each request is sent. The median is reported.</summary>
    private const int Rounds = 3;

    /// <summary>The time after which no more requests are measured.</summary>
    private static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(10);

    /// <summary>The time to wait for commands that follow a response, such as the write to an output cache.</summary>
    private static readonly TimeSpan TrailingTime = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the cost of each request that succeeded in time. The caller must have paused the request loops.</summary>
    public static async Task<List<(DrilledApp App, DrillRequestCost Cost)>> MeasureAsync(
        IReadOnlyList<DrilledApp> apps, DrillClock clock, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MaxTime);
        List<(DrilledApp App, string Request, TrafficTotals Busy, TrafficTotals Idle)> rounds = [];
        foreach (var (app, request) in Enumerable.Repeat(apps, Rounds).SelectMany(all => all)
            .SelectMany(app => app.Requests, (app, request) => (app, request)).TakeWhile(_ => !limit.IsCancellationRequested))
        {
            await request.Traffic.RunAsync(
                async (label, send) =>
                {
                    RequestResult? result = null;
                    async Task<RequestResult> SendAsync() => result = await request.SendOnceAsync(send, clock, limit.Token).ConfigureAwait(false);
                    if (await MeasureAsync(SendAsync, GetCalled(app, apps), clock, limit.Token).ConfigureAwait(false) is var (busy, idle))
                    {
                        rounds.Add((app, label, busy, idle));
                    }

                    return result!;
                },
                limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return
        [
            .. rounds.GroupBy(round => (round.App, round.Request)).Select(same =>
            {
                static long GetMedian(IEnumerable<long> values) => values.Order().ElementAt((values.Count() - 1) / 2);
                long Get(Func<TrafficTotals, long> select) =>
                    Math.Max(GetMedian(same.Select(round => select(round.Busy))) - GetMedian(same.Select(round => select(round.Idle))), 0);
                return (same.Key.App, new DrillRequestCost(
                    same.Key.Request, Get(totals => totals.Calls), Get(totals => totals.RoundTrips), Get(totals => totals.Bytes)));
            }),
        ];
    }

    /// <summary>Returns the apps that can serve a request to an app. One that doesn't use Redis may call any of them indirectly.</summary>
    private static DrilledApp[] GetCalled(DrilledApp app, IReadOnlyList<DrilledApp> apps) =>
        [.. apps.Where(other => other == app || !app.UsesRedis || app.DependsOn(other))];

    /// <summary>Returns the traffic during a request and during an equally long pause, or null if the request didn't succeed.</summary>
    private static async Task<(TrafficTotals Busy, TrafficTotals Idle)?> MeasureAsync(
        Func<Task<RequestResult>> send, DrilledApp[] apps, DrillClock clock, CancellationToken limit)
    {
        TrafficTotals Take() => apps.Aggregate(default(TrafficTotals), (sum, app) => sum + app.Traffic.TakeTotals());
        Take();
        var result = await send().ConfigureAwait(false);
        await Task.Delay(TrailingTime, clock.Time, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var busy = Take();
        await Task.Delay(TimeSpan.FromSeconds(clock.GetElapsed(result.Start)), clock.Time, limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result.IsSuccess && !limit.IsCancellationRequested ? (busy, Take()) : null;
    }
}
