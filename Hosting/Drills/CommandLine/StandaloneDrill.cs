namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Waits for the application, drills it, and prints the result.</summary>
internal sealed class StandaloneDrill(DrillSetup setup, DrillConsole console)
{
    private readonly StartupWatch _startup = new(setup, console.Announce);

    /// <summary>Runs the drill and returns the exit code. Errors are printed, and never thrown.</summary>
    public async Task<DrillExitCode> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            console.Announce($"Starting the application to drill {setup.Slot.Topology.Name}. Press Ctrl+C to cancel.");
            await _startup.WaitUntilReadyAsync(cancellationToken).ConfigureAwait(false);
            var report = await DrillAsync(cancellationToken).ConfigureAwait(false);
            console.WriteReport(report, setup.Line.HasFullReport);
            return report.Outcome switch
            {
                DrillOutcome.Passed => DrillExitCode.Passed,
                DrillOutcome.Failed => DrillExitCode.Findings,
                _ => DrillExitCode.Inconclusive,
            };
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            console.Write("The drill was canceled before it began.");
            return DrillExitCode.Inconclusive;
        }
        catch (Exception failure)
        {
            console.WriteError(failure);
            return DrillExitCode.NotStarted;
        }
    }

    /// <summary>Runs the drill, but cancels it and throws if an app crashes before the first fault.</summary>
    private async Task<DrillReport> DrillAsync(CancellationToken cancellationToken)
    {
        using var canceled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = setup.Slot.StartAsync(setup.Configure, ConsolePrompt.Create(console), console, canceled.Token).Unwrap();
        if (await _startup.FindCrashAsync(running).ConfigureAwait(false) is { } crash)
        {
            await canceled.CancelAsync().ConfigureAwait(false);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw crash;
        }

        return await running.ConfigureAwait(false);
    }
}
