using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that no work is waiting on an unresponsive connection. An idle one does no harm.</summary>
internal static class SilenceCheck
{
    public const string Subject = "silence";

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        var connections = trial.Last.Connections;
        if (connections.Silent == 0)
        {
            yield break;
        }

        // A subscriber that has replaced its connection without subscribing again has another problem.
        var isWaiting = SubscriptionCheck.IsAnyLost(trial)
            ? connections.SilentSubscribers > 0
            : StoppedWorkCheck.GetStopped(trial).Any(signal => signal.Kind != SignalKind.Message);
        yield return new(CheckResult.Decide(!isWaiting, isLasting: true), Subject, "It hasn't replaced a silent connection.")
        {
            Cause = KnownCauses.IgnoresSilence(trial.App.Profile),
            Role = FailureRole.RootCause,
        };
    }
}
