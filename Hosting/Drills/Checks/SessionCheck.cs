using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Warns if a request succeeded although its session couldn't be read or saved. ASP.NET Core only logs such errors.</summary>
internal static class SessionCheck
{
    /// <summary>The phrase by which reports recognize this warning and give it priority.</summary>
    public const string Failure = "session commands failed";

    /// <summary>The time to allow after a response for the session to be saved and sampled, in seconds.</summary>
    private const double Margin = 2 * AppSample.Interval;

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from command in trial.App.Commands
        where command.Signal.Command is "HMGET" or "HMSET" or "HSET" && trial.Baseline.Requests.ContainsKey(command.Request)
        from sender in trial.Timeline.Apps
        where sender.Name == command.App
        where sender.Keys.Any(key => key.Library == RedisLibrary.Session && key.Pattern == command.Signal.Pattern)
        where !trial.Baseline.First.GetRequests(command.Request).Any(result => Lacks(sender, command.Signal, result))
        where trial.Whole.GetRequests(command.Request)
            .Any(result => result.End + Margin <= trial.Now && Lacks(sender, command.Signal, result))
        select CheckResult.Warning(
            $"session of {sender.Name}",
            $"{sender.Name} returned successful responses while its {Failure}. Users can see an empty cart, or lose a "
            + "change without an error. Check ISession.IsAvailable, and call CommitAsync before you report success.");

    /// <summary>Determines whether a request succeeded although the specified command never succeeded during the request.</summary>
    private static bool Lacks(AppTimeline sender, Signal signal, RequestResult result) =>
        result.IsSuccess && !sender.GetPeriod(result.Start, result.End + Margin).Has(signal);
}
