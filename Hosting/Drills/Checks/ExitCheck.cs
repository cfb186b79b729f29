using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the app didn't exit and, if it did, that it runs again after a restart.</summary>
internal static class ExitCheck
{
    /// <summary>The exit code of a process that received SIGKILL.</summary>
    private const int Killed = 137;

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        AppExit[] exits = [.. trial.Whole.Exits];

        // A .NET host exits with code 0 when a background service throws, but so does a job that has finished.
        var needs = exits.Any(exit => exit.Code != 0) || trial.LoggedErrors.Any() ? Confirmation.None : Confirmation.Control;
        if (exits is [var first, ..])
        {
            // Aspire reports -1 if it doesn't know the code.
            var code = first.Code is null or -1 ? null : $" with code {first.Code}";
            var times = exits.Length > 1 ? $" {exits.Length} times" : null;
            var hint = first.Code == Killed ? " This code means that it was killed, so the cause may not be a Redis error." : null;
            yield return new(CheckStatus.Fail, "exit", $"It exited{times}{code}.{hint}")
            {
                Cause = trial.Phase.RestartsApps
                    ? KnownCauses.ExitsAtStartup(trial.App.Profile)
                    : KnownCauses.Exits(trial.App.Profile),
                Needs = needs,
                Role = FailureRole.Exit,
                State = "exited",
                Since = first.Time,
            };
        }

        yield return KeepsExiting(trial)
            ? new(CheckStatus.Fail, "restart", "It keeps exiting, although Redis works again.") { Needs = needs }
            : new(trial.Last.IsDown ? CheckStatus.Unknown : CheckStatus.Pass, "state", "It isn't running. Check its console log.")
            {
                Since = trial.After.Samples.LastOrDefault(sample => sample.IsDown)?.Time ?? trial.After.Start,
            };
    }

    /// <summary>Determines whether the app has exited so often after the fault that it's no longer restarted.</summary>
    public static bool KeepsExiting(Trial trial) => trial.App.CountExits(trial.Phase.FaultEnd, trial.Now) > AppExit.MaxRestarts;
}
