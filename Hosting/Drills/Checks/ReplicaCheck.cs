using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the app doesn't stay on a demoted primary. A client may reject writes itself, so the errors can stop.</summary>
internal static class ReplicaCheck
{
    public static IEnumerable<CheckResult> Run(Trial trial) => CheckWrites(trial).Concat(CheckMessages(trial));

    private static IEnumerable<CheckResult> CheckMessages(Trial trial)
    {
        const string text = "It keeps publishing to a replica, which accepts the messages but doesn't forward them. "
            + "Subscribers on the new primary miss them.";
        double[] times = [.. trial.After.Samples.Where(one => one.Connections.ReplicaPublishes > 0).Select(one => one.Time)];
        if (times is [])
        {
            return [];
        }

        // A pause in publishing doesn't prove that the app has left the replica. It has left once it has no connection to the replica, or
        // has published a later message to the primary.
        var hasMoved = trial.Last.Connections.OnReplica == 0
            || trial.App.GetPeriod(times[^1], trial.Now).Signals.Any(signal => signal is { Kind: SignalKind.Write, IsStored: false });
        return [trial.CheckEvents("publishing", text, KnownCauses.StaysOnReplica(trial.App.Profile), times, canRecur: !hasMoved)];
    }

    private static IEnumerable<CheckResult> CheckWrites(Trial trial)
    {
        if (trial.Last.Connections.OnReplica == 0
            || trial.Whole.Samples.LastOrDefault(sample => sample.Errors.Any(error => error.Code == "READONLY")) is not { } rejected)
        {
            yield break;
        }

        // An idle connection does no harm. An app that rarely writes may have reconnected without having written since.
        var since = trial.App.GetPeriod(rejected.Time, trial.Now);
        var hasWritten = since.Signals.Any(signal => signal.IsStored);
        var isNormal = trial.Baseline.WatchesWrites
            ? hasWritten && !StoppedWorkCheck.GetStopped(trial).Any(signal => signal.IsStored)
            : hasWritten || since.Samples.Append(rejected).Any(sample => sample.Connections.Opened > 0);
        yield return new(
            CheckResult.Decide(isNormal, trial.After.Duration >= Trial.LastingTime),
            "READONLY",
            "It keeps a connection to a replica, which rejects writes with READONLY.")
        {
            Cause = KnownCauses.StaysOnReplica(trial.App.Profile),
            Needs = hasWritten ? Confirmation.Control : Confirmation.None,
            Role = FailureRole.RootCause,
        };
    }
}
