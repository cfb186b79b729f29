using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Confirming;
using RedisTopologies.Hosting.Drills.Execution;
using RedisTopologies.Hosting.Drills.Reports;
using RedisTopologies.Hosting.Drills.Requests;

namespace RedisTopologies.Hosting.Drills;

/// <summary>
/// Runs the drills of one topology, one at a time, and keeps the last report. The command, the page and tests all use it.
/// </summary>
internal sealed class DrillSlot(RunningTopology topology, string appHostDirectory)
{
    /// <summary>The name of the resource property that shows the current step.</summary>
    public const string ProgressName = "drill.progress";

    private volatile DrillProgress? _running;
    private volatile DrillReport? _last;
    private volatile TaskCompletionSource _canceled = new();

    public RunningTopology Topology => topology;

    /// <summary>Gets the apps that the running or last drill began with.</summary>
    public IReadOnlyList<DrilledApp> Apps { get; private set; } = [];

    /// <summary>Gets the apps that each drill compares, or null if there are none.</summary>
    public DrillComparison? Comparison { get; } =
        topology.Resource.Annotations.OfType<DrillAnnotation>().LastOrDefault(one => one.Comparison is not null)?.Comparison;

    /// <summary>Gets the trace of the running or last drill, or null if there has been none.</summary>
    public TopologyTrace? Trace { get; private set; }

    public bool IsRunning => _running is not null;

    /// <summary>Gets the report of the running or last drill, or null if there has been none.</summary>
    public DrillReport? Report => _running?.Report ?? _last;

    /// <summary>Gets the reason that the topology can't be drilled even if it's idle, or null if it can.</summary>
    private string? Obstacle => topology.Controller.Faults.UnavailableReason
        ?? (topology.Controller.Description?.Health != TopologyHealth.Healthy ? $"{topology.Name} isn't healthy. Start or repair it first."
            : topology.Plan.Membership.IsRetired ? $"{topology.Name} was retired by a migration."
            : null);

    /// <summary>Starts a drill whose question no user can answer.</summary>
    public Task<Task<DrillReport>> StartAsync(Action<DrillOptions>? configure, ILogger logger, CancellationToken cancellationToken) =>
        StartAsync(configure, prompt: null, logger, cancellationToken);

    /// <summary>Starts a drill.</summary>
    /// <param name="configure">Changes the options after the AppHost's own callbacks have run, or null.</param>
    /// <param name="prompt">Asks the user what the drill may do, or null if no user can answer.</param>
    /// <param name="logger">Receives the progress.</param>
    /// <param name="cancellationToken">A token to cancel the drill.</param>
    /// <returns>A task for the report. It completes after the apps have been restored, even if the drill is canceled.</returns>
    /// <exception cref="DistributedApplicationException">The options are invalid, or a drill can't start now.</exception>
    public async Task<Task<DrillReport>> StartAsync(
        Action<DrillOptions>? configure, DrillPrompt? prompt, ILogger logger, CancellationToken cancellationToken)
    {
        topology.Services.Leases.ThrowIfBusy(Operation.Drill, topology.Name);
        var options = new DrillOptions();
        topology.Resource.Annotations.OfType<DrillAnnotation>().ToList().ForEach(annotation => annotation.Configure(options));
        configure?.Invoke(options);
        ThrowIfUnavailable();
        var wasDebugging = IdeLimits.IsDebugging(topology.Services.Configuration);
        List<string> warnings = wasDebugging ? [IdeLimits.DebuggerWarning] : [];
        Comparison?.ShareRequests(options, warnings.Add);
        var apps = await AppFinder.FindAsync(
            topology, options, appHostDirectory, text => HostingLog.DrillProgress(logger, text), warnings.Add, cancellationToken)
            .ConfigureAwait(false);
        await IdeLimits.CheckProcessIdsAsync(topology.Services, apps, warnings.Add, cancellationToken).ConfigureAwait(false);
        var confirmation = await ConfirmAsync(options, apps, prompt, logger, cancellationToken).ConfigureAwait(false);
        var progress = new ProgressProperty(topology.Services.Notifications, topology.Resource, ProgressName, "Drill");
        var drill = new Drill(topology, options, apps, confirmation, text =>
        {
            HostingLog.DrillProgress(logger, text);
            progress.Report(text);
        });
        warnings.ForEach(drill.Progress.Warn);
        var used = apps.Where(app => app.Resource is not null && (app.IsJudged || options.DiscoversFirst));
        var lease = topology.Services.Leases.Acquire(Operation.Drill, [topology.Name, .. used.Select(app => app.Name)]);
        var trace = topology.Controller.Telemetry.BeginOperation("drill");
        (Trace, drill.Progress.StepBegan) = (trace.Trace, trace.BeginStep);
        (_canceled, _running) = (new(TaskCreationOptions.RunContinuationsAsynchronously), drill.Progress);
        Apps = [.. apps];
        return Task.Run(RunAsync, CancellationToken.None);

        async Task<DrillReport> RunAsync()
        {
            using var held = lease;
            await using var shown = progress.ConfigureAwait(false);
            try
            {
                var report = await RunUntilCanceledAsync(drill, cancellationToken).ConfigureAwait(false);
                trace.Error = report.Outcome == DrillOutcome.Passed ? null : "The drill didn't pass. Its report has the details.";
                report = wasDebugging || Debugger.IsAttached ? IdeLimits.DiscloseDebugger(report) : report;
                return _last = ReportFiles.Save(report, drill.Timeline, options.ReportDirectory, topology.Services.Time.GetLocalNow());
            }
            finally
            {
                trace.Dispose();
                _running = null;
            }
        }
    }

    /// <summary>Cancels the running drill, without waiting for the apps to be restored. Returns false if there is none.</summary>
    public bool Cancel() => IsRunning && (_canceled.TrySetResult() || IsRunning);

    private void ThrowIfUnavailable()
    {
        if (Obstacle is { } obstacle)
        {
            throw new DistributedApplicationException(obstacle);
        }
    }

    private async Task<DrillConfirmation> ConfirmAsync(
        DrillOptions options, IReadOnlyList<DrilledApp> apps, DrillPrompt? prompt, ILogger logger, CancellationToken cancellationToken)
    {
        Drill.Validate(topology.Plan, options);
        var path = Path.GetFullPath(options.AnswerFile ?? $"{topology.Name}.drill.json", appHostDirectory);
        var confirmation = new DrillConfirmation(topology, options, apps, path);

        // Include the discovered requests even if the baseline might not need them, so that the user is prompted only once.
        var discovers = options.DiscoversFirst || (prompt is not null && options is { Discover: null, HasTraffic: false });
        try
        {
            await confirmation.ConfirmAsync(discovers, prompt, text => HostingLog.DrillProgress(logger, text), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RedisException failure)
        {
            var reason = topology.Controller.ReplaceAddresses(failure.Message);
            throw new DistributedApplicationException($"The drill couldn't search {topology.Name} for queued jobs: {reason}", failure);
        }

        // The topology may have changed while the user read the question.
        ThrowIfUnavailable();
        options.DisableLocalCache |= confirmation is { AllowsCacheMisses: true, HasLocalCache: true };
        return confirmation;
    }

    private async Task<DrillReport> RunUntilCanceledAsync(Drill drill, CancellationToken cancellationToken)
    {
        var shutdown = topology.Services.Lifetime.ApplicationStopping;
        using var canceled = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, shutdown);
        var running = drill.RunAsync(canceled.Token);
        await Task.WhenAny(running, _canceled.Task).ConfigureAwait(false);
        await canceled.CancelAsync().ConfigureAwait(false);
        return await running.ConfigureAwait(false);
    }
}

/// <summary>Holds a callback that configures the drills of a topology, and any comparison that the callback sets.</summary>
internal sealed record DrillAnnotation(Action<DrillOptions> Configure, DrillComparison? Comparison = null) : IResourceAnnotation;
