using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Confirming;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Reports;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Runs the phases of a drill: the baseline, a trial of each scenario, and the runs that confirm its findings.</summary>
internal sealed class Drill
{
    /// <summary>The total seconds that healthy apps are watched after their recoveries. Fewer scenarios leave more time for each.</summary>
    private const double TotalSettleTime = 54;

    /// <summary>The limits for one scenario's share of that time: in seconds, and as a multiple of the baseline.</summary>
    private static readonly (double Min, double MaxBaselines) SettleTime = (6, 1.5);

    /// <summary>
    /// The limits for a control run, in seconds. The first one is short, because a later trial often makes a long one unnecessary.
    /// </summary>
    private static readonly (double Min, double MaxFirst, double Max) ControlTime = (25, 50, 180);

    private readonly DrillOptions _options;
    private readonly DrillScenario[] _scenarios;
    private readonly Judge _judge;
    private readonly DrillSession _session;
    private bool _needsRestart;
    private string? _obstacle;

    /// <summary>Initializes a new instance in which every result is pending.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="options">The options of the drill.</param>
    /// <param name="apps">The apps.</param>
    /// <param name="confirmation">What the user has allowed.</param>
    /// <param name="announce">Receives a sentence for each step, finding, and warning.</param>
    public Drill(
        RunningTopology topology,
        DrillOptions options,
        IReadOnlyList<DrilledApp> apps,
        DrillConfirmation confirmation,
        Action<string> announce)
    {
        var order = options.Comparison is null ? DrillScenario.All.Prepend(DrillScenario.NoFault) : [];
        var selected = order.Union(options.Scenarios).Intersect(options.Scenarios).ToArray();
        var infos = Array.ConvertAll(
            selected, one => new DrillScenarioInfo(one.Name, one.Description, one.Definition.GetSkipReason(topology.Plan)));
        (_options, _scenarios) = (options, [.. selected.Where((_, index) => infos[index].SkipReason is null)]);
        var clock = new DrillClock(topology.Services.Time);
        _judge = new(new()
        {
            Start = clock.Start,
            RecoveryTimeout = options.RecoveryTimeout.TotalSeconds,
            SettleTime = Math.Min(
                Math.Max(TotalSettleTime / _scenarios.Length, SettleTime.Min), SettleTime.MaxBaselines * options.Baseline.TotalSeconds),
            FailsOver = topology.Plan.DataNodes.Count > 1 && !topology.Resource.NeedsOperator,
            Apps = [.. apps.Where(app => app.IsJudged).Select(app => app.Timeline)],
        });
        Progress = new(new ReportBuilder(topology.Name, infos, _judge, options), clock, announce);
        _session = new(topology, apps, options, confirmation, clock, Progress);
    }

    public DrillProgress Progress { get; }

    public DrillTimeline Timeline => _judge.Timeline;

    /// <summary>Gets the seconds for which the apps must run without a fault to confirm the findings, or null if there's no need.</summary>
    private double? ControlAge => Progress.Verdicts.Max(verdict => verdict.ControlAge);

    /// <summary>Gets the length of the baseline in seconds, including any extension.</summary>
    private double BaselineTime => Timeline.GetCompleted(PhaseKind.Baseline).Sum(phase => phase.End!.Value - phase.Start);

    /// <summary>Throws if no selected scenario applies, a journey is incomplete, or keys would be deleted from real data.</summary>
    public static void Validate(TopologyPlan plan, DrillOptions options)
    {
        if (options.Scenarios.All(one => one.Definition.GetSkipReason(plan) is not null))
        {
            var reasons = options.Scenarios.Distinct().Select(one => $"{one.Name}: {one.Definition.GetSkipReason(plan)}");
            throw new DistributedApplicationException($"No selected scenario applies to {plan.Name}. {string.Join(' ', reasons)}");
        }

        if (options.MissingSteps is [var missing, ..])
        {
            throw new DistributedApplicationException(missing);
        }

        if (options.DeleteKeys.Count > 0 && plan.DrillServers.Count == 0)
        {
            throw new DistributedApplicationException(
                $"Keys are deleted only from a copy of the data, and a drill of {plan.Name} runs on its own nodes. "
                + "Remove --delete-keys, or drill a single server.");
        }
    }

    /// <summary>Runs the drill. Failures and a cancellation are recorded in the report, and never thrown.</summary>
    public async Task<DrillReport> RunAsync(CancellationToken cancellationToken)
    {
        var topology = _session.Topology;
        try
        {
            foreach (var name in AppFinder.FindOmitted(topology, _session.Apps))
            {
                var reason = topology.Services.GetState(name) is { ExitCode: 0 } ? "it has finished" : "it wasn't running";
                Progress.Warn($"{name} references {topology.Name}, but isn't part of the drill, because {reason}.");
            }

            if (topology.Plan.IsPersistent && topology.Resource.Settings.FirstPort is { } port)
            {
                Progress.Warn($"A client that connects to port {port} directly bypasses the faults, and uses the original data.");
            }

            if ((_obstacle = _session.Confirmation.Obstacle) is null)
            {
                Progress.Begin(_session.Servers.IsCopy ? "Copying the data and restarting the apps." : "Restarting the apps.");
                await _session.RunAsync(RunPhasesAsync, cancellationToken).ConfigureAwait(false);
            }

            if (_session.Confirmation.Unanswered is { } question)
            {
                Progress.ShowCoverage($"{DrillQuestion.Title}:", [.. question.GetLines()]);
            }

            return Progress.Finish(_obstacle is null ? null : $"The drill of {topology.Name} is inconclusive, because {_obstacle}.");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return Progress.Finish("The drill was canceled.");
        }
        catch (Exception failure)
        {
            return Progress.Finish($"The drill stopped: {topology.Controller.ReplaceAddresses(failure.Message).TrimEnd('.')}.");
        }
    }

    private async Task RunPhasesAsync(CancellationToken cancellationToken)
    {
        _obstacle = await new BaselineRun(_session, _judge, _options, Progress).RunAsync(_scenarios, cancellationToken)
            .ConfigureAwait(false);
        if (_obstacle is not null)
        {
            return;
        }

        Progress.Update();
        foreach (var (index, scenario) in _scenarios.Index())
        {
            await RunTrialAsync(scenario, $"Running {scenario} ({index + 1} of {_scenarios.Length}).", cancellationToken)
                .ConfigureAwait(false);
            if (ControlAge is { } age && !Timeline.GetCompleted(PhaseKind.Control).Any())
            {
                await RunControlAsync(age <= ControlTime.MaxFirst ? age : 0, cancellationToken).ConfigureAwait(false);
            }
        }

        // A problem that has appeared in two scenarios needs no repetition.
        foreach (var scenario in _scenarios.Where(one =>
            Progress.Verdicts.Any(verdict => verdict.NeedsRepetition && verdict.Result.Scenario == one.Name)))
        {
            _needsRestart |= Timeline.Phases[^1].Kind != PhaseKind.Control || ControlAge is not null;
            await RunTrialAsync(scenario, $"Repeating {scenario} to confirm a finding.", cancellationToken).ConfigureAwait(false);
        }

        var limit = ControlTime.Max + BaselineTime + _options.OutageDuration.TotalSeconds;
        if (Progress.Verdicts.Select(verdict => verdict.ControlAge).Where(age => age <= limit).Max() is { } longest)
        {
            await RunControlAsync(longest, cancellationToken).ConfigureAwait(false);
        }

        // A request that a fault has left hanging counts as failed only when it times out.
        var recovered = _session.Recorder.Now - Timeline.SettleTime;
        var requests = Timeline.Apps.SelectMany(app => app.Requests.Values).SelectMany(results => results);
        await _session.Recorder.RecordUntilAsync(
            () => _needsRestart || !requests.Any(one => one.Status is null && one.Start < recovered),
            cancellationToken).ConfigureAwait(false);
    }

    private async Task RunTrialAsync(DrillScenario scenario, string step, CancellationToken cancellationToken)
    {
        await (_needsRestart ? RestartAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        Progress.Begin(step);
        _needsRestart = !await new TrialRun(_session, _judge, _options, Progress)
            .RunAsync(scenario.Definition, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restarts the apps, and records them without a fault until they have run for the specified seconds.</summary>
    private async Task RunControlAsync(double age, CancellationToken cancellationToken)
    {
        await RestartAsync(cancellationToken).ConfigureAwait(false);
        Progress.Begin("Watching the apps without a fault to confirm a finding.");
        var remaining = age - (_session.Recorder.Now - _session.Control.StartTime) + AppSample.Interval;
        var seconds = new[] { remaining, ControlTime.Min, BaselineTime }.Max();
        await _session.RecordAsync(Timeline, PhaseKind.Control, seconds, cancellationToken).ConfigureAwait(false);
        Progress.Update();
        _needsRestart = _session.Apps.Any(app => app.HasExited);
    }

    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        Progress.Begin(_session.Servers.IsCopy ? "Restarting the apps on a new copy of the data." : "Restarting the apps.");
        await _session.Recorder.RecordDuringAsync(_session.ResetAsync(cancellationToken)).ConfigureAwait(false);
        await new AppStartup(_session, _judge).RunAsync(cancellationToken).ConfigureAwait(false);
    }
}
