using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Verdicts;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Repeats a search until its findings can be trusted: the mode suits the scenario, and the runs are repeatable.</summary>
/// <remarks>The retries end because each one adds a flag to the mode or selects a slower pace.</remarks>
internal static class SearchRetries
{
    public static Findings Execute(Runner runner)
    {
        var serial = SerialRuns.Execute(runner, new(Pace.Fast));
        var mode = serial.NeededMode;
        for (Findings? earlier = null; ;)
        {
            var attempt = new SearchAttempt(runner, serial, mode);
            var findings = attempt.Execute();
            if (attempt.NeededMode is { } needed)
            {
                serial = SerialRuns.Execute(runner, needed);
                mode = serial.NeededMode.OrSlower(mode.Pace);
                continue;
            }

            if (Confirm(runner, serial, findings) is { } confirmed)
            {
                return confirmed;
            }

            // Runs that aren't repeatable may have background work that needs more time.
            var needsRetry = findings.Failed is not null || (findings.Divergence is not null && !attempt.IgnoresDivergence);
            earlier = findings.MergeUnconfirmed(earlier);
            if (!needsRetry || mode.Pace.Slower is not { } slower)
            {
                return earlier;
            }

            serial = serial.Runs[^1].Failure is null ? serial : SerialRuns.Execute(runner, mode.OrSlower(Pace.Slowest));
            mode = serial.NeededMode.OrSlower(slower);
        }
    }

    /// <summary>Repeats the failed run. Returns the final findings if it fails again; otherwise, null.</summary>
    private static Findings? Confirm(Runner runner, SerialRuns serial, Findings findings)
    {
        if (findings.Failed is not { } failed)
        {
            return null;
        }

        var (repeated, _) = runner.Repeat(failed.Token, failed.Mode.OrSlower(failed.NeededPace));
        if (serial.CheckExpirations(repeated).Failure is null)
        {
            return null;
        }

        // Repeat the first run. If it now fails too, the cause is state that leaks between runs, not a race.
        return failed != serial.Runs[0] && runner.Execute(new FixedSchedule([]), maxFaults: 0, serial.Runs[0].Mode).Failure is { } leak
            ? findings with { Failed = null, Divergence = $"The first run passed, but failed when it was repeated: {leak.Summary}" }
            : findings with { Failed = repeated, IsRepeatable = true };
    }
}
