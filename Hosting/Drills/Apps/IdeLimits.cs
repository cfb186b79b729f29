using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Reports the ways in which an IDE or a debugger can distort a drill.</summary>
internal static class IdeLimits
{
    public const string DebuggerWarning = "A debugger is attached. An app that it pauses at a breakpoint or an exception looks like an app "
        + "that doesn't recover. To confirm a finding, run the drill without debugging.";

    /// <summary>The time that an IDE has to report the process ID of a running app. It normally does so at once.</summary>
    private static readonly TimeSpan ProcessIdTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Determines whether the AppHost is being debugged, or an IDE has asked Aspire to debug the apps.</summary>
    public static bool IsDebugging(IConfiguration configuration) =>
        Debugger.IsAttached || string.Equals(configuration["DEBUG_SESSION_RUN_MODE"], "Debug", StringComparison.OrdinalIgnoreCase);

    /// <summary>Adds the debugger warning to a report and to each finding, because a finding can be shown on its own.</summary>
    public static DrillReport DiscloseDebugger(DrillReport report) => report with
    {
        Warnings = [.. report.Warnings.Union([DebuggerWarning])],
        Results = [.. report.Results.Select(result =>
            result.Outcome == DrillOutcome.Failed ? result with { Evidence = [.. result.Evidence, DebuggerWarning] } : result)],
    };

    /// <summary>Warns about the apps whose connections can't be attributed, because Aspire has no process ID for them.</summary>
    /// <exception cref="DistributedApplicationException">That applies to every app that uses Redis.</exception>
    public static async Task CheckProcessIdsAsync(
        AppHostServices services, IReadOnlyList<DrilledApp> apps, Action<string> warn, CancellationToken cancellationToken)
    {
        DrilledApp[] users = [.. apps.Where(app => app.UsesRedis || app.Resource is null)];
        var hasId = await Task.WhenAll(users.Select(app => app.Resource is null || app.Resource.IsContainer()
            ? Task.FromResult(true)
            : HasProcessIdAsync(services, app.Name, cancellationToken))).ConfigureAwait(false);
        if (users.Where((_, index) => !hasId[index]).Select(app => app.Name).ToArray() is [_, ..] unknown)
        {
            var message = $"The drill can't identify the connections of {string.Join(", ", unknown)}, because the IDE reported no process "
                + "ID. Start the AppHost from a terminal outside the IDE.";
            warn(unknown.Length < users.Length ? message : throw new DistributedApplicationException(message));
        }
    }

    private static async Task<bool> HasProcessIdAsync(AppHostServices services, string app, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ProcessIdTimeout, services.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await services.Notifications.WaitForResourceAsync(
                app,
                change => ResourceIds.Get(change.Snapshot) is not null || !NodeStates.IsRunning(change.Snapshot.State?.Text),
                linked.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
