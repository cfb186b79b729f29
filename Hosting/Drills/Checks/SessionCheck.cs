using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Warns if a request succeeded although its session couldn't be read or saved. ASP.NET Core only logs such errors.</summary>
internal static class SessionCheck
{
    /// <summary>The phrase by which reports recognize this warning and give it priority.</summary>
    public const string Failure = "session commands failed";

    /// <summary>The time to allow after a response for the session to be saved, in seconds.</summary>
    private const double SaveTime = 0.5;

    public static IEnumerable<CheckResult> Run(Trial trial) =>
        from command in trial.App.Commands
        where command.Signal.Command is "HMGET" or "HMSET" or "HSET" && trial.Baseline.Requests.ContainsKey(command.Request)
        from sender in trial.Timeline.Apps
        where sender.Name == command.App
        where sender.Keys.Any(key => key.Library == RedisLibrary.Session && key.Pattern == command.Signal.Pattern)
        where !trial.Baseline.First.GetRequests(command.Request).Any(result => Lacks(sender, command.Signal, result, trial.Now))
        where trial.Whole.GetRequests(command.Request).Any(result => Lacks(sender, command.Signal, result, trial.Now))
        select CheckResult.Warning(
            $"session of {sender.Name}",
            $"{sender.Name} returned successful responses while its {Failure}. Users can see an empty cart, or lose a "
            + "change without an error. Check ISession.IsAvailable, and call CommitAsync before you report success.");

    /// <summary>Determines whether a request succeeded although the specified command never succeeded during the request.</summary>
    /// <remarks>A command is counted in the next sample, which can be late on a busy machine.</remarks>
    private static bool Lacks(AppTimeline sender, Signal signal, RequestResult result, double now) =>
        result.IsSuccess
        && sender.Samples.Find(sample => sample.Time >= result.End + SaveTime) is { } last
        && last.Time <= now
        && !sender.GetPeriod(result.Start, last.Time).Has(signal);
}
