using RedisLib;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Running;

namespace RedisTopologies.Hosting.Drills;

/// <summary>Takes the apps through each scenario, and records the judge's verdicts.</summary>
internal sealed class Drill(RunningTopology topology, DrillOptions options, IReadOnlyList<DrilledApp> apps, DrillResults results)
{
    /// <summary>The time after a fault from which an app's problems are shown as a provisional finding.</summary>
    private static readonly TimeSpan ProvisionalAfter = TimeSpan.FromSeconds(10);

    /// <summary>The delay before a provisional finding for silence, which StackExchange.Redis can need a minute to detect.</summary>
    private static readonly TimeSpan SilenceProvisionalAfter = TimeSpan.FromSeconds(65);

    /// <summary>The additional time for an app that has no lasting problem at the timeout, but hasn't settled.</summary>
    private static readonly TimeSpan SettleGrace = TimeSpan.FromSeconds(20);

    /// <summary>The limits for the time that an app is watched without a fault, to see whether its work stops by itself.</summary>
    private static readonly (TimeSpan Min, TimeSpan Max) ControlTime = (TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(90));

    private readonly DrillSession _session = new(topology, apps, results.Warn);
    private Dictionary<DrilledApp, Baseline> _baselines = [];
    private TimeSpan _faultEnd;
    private DrilledApp[] _missedFault = [];
    private bool _mayHaveLostKeys;

    /// <summary>Runs the drill. Failures and a cancellation are recorded in the results, and never thrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (var name in AppFinder.FindOmitted(topology, apps))
            {
                results.Warn($"{name} references {topology.Name}, but isn't part of the drill, because it wasn't running.");
            }

            results.Begin(_session.Servers.IsCopy ? "Copying the data and restarting the apps." : "Restarting the apps.");
            await _session.RunAsync(RunScenariosAsync, () => results.Begin("Restoring the apps."), cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            results.Abort("The drill was canceled.");
        }
        catch (Exception failure)
        {
            results.Abort($"The drill stopped: {topology.Controller.ReplaceAddresses(failure.Message).TrimEnd('.')}.");
        }
    }

    private async Task RunScenariosAsync(CancellationToken cancellationToken)
    {
        results.Begin("Recording the baseline.");
        _baselines = await _session.RecordBaselinesAsync(options.Baseline, cancellationToken).ConfigureAwait(false);
        results.AddBaselines(_baselines);
        if (!_baselines.Values.Any(baseline => baseline.Watched.Any()))
        {
            results.Abort($"The drill of {topology.Name} is inconclusive, because there was nothing to watch.");
            return;
        }

        IReadOnlyList<DrilledApp> broken = [];
        foreach (var scenario in results.Scenarios)
        {
            if (broken.Count > 0)
            {
                await RestartAsync(broken, options.Baseline, cancellationToken).ConfigureAwait(false);
            }

            try
            {
                broken = await RunScenarioAsync(scenario, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is RedisException or DistributedApplicationException)
            {
                var reason = $"The fault couldn't be injected: {topology.Controller.ReplaceAddresses(failure.Message).TrimEnd('.')}.";
                results.GiveUp(scenario, reason);
                broken = apps;
            }
        }

        WarnOfLimitations();
    }

    private void WarnOfLimitations()
    {
        if (_session.Relay.HasUnknownClients)
        {
            results.Warn($"Some connections to {topology.Name} couldn't be attributed to an app, and weren't judged."
                + (_session.Servers.IsCopy ? " Anything that they wrote was discarded with the copy." : null));
        }

        if (_session.Relay.HasEmulatedKeepAlive)
        {
            results.Warn(
                $"{DrillScenario.SilentConnections} reset idle connections after {DrillRelay.KeepAliveTime.TotalSeconds} s, as TCP "
                + "keepalive would. A drill can check that the client enables keepalive only if the app is a process on Linux.");
        }

        foreach (var app in apps.Where(app => app.Instances.Count > 1))
        {
            results.Warn($"The replicas of {app.Name} were judged together, so one can hide work that has stopped in another.");
        }

        foreach (var app in apps.Where(app => app.Traffic.HasUnreadableTraffic))
        {
            results.Warn($"{app.Name} has a connection that wasn't judged, because its replies can't be matched with its requests.");
        }
    }

    /// <summary>Runs a scenario and records its results. Returns the apps that must be restarted before the next one.</summary>
    private async Task<IReadOnlyList<DrilledApp>> RunScenarioAsync(DrillScenario scenario, CancellationToken cancellationToken)
    {
        results.Begin(scenario);
        var patterns = new KeyPatterns();
        Task<(HashSet<string> Patterns, bool IsComplete)> SampleKeysAsync(bool includesVolatile) =>
            _session.Servers.SampleKeysAsync(patterns, includesVolatile, cancellationToken);

        // Only the allkeys policies evict keys that have no expiration.
        var policy = topology.Resource.Settings.GetConfigurationValue("maxmemory-policy");
        var canLoseDurableKeys = CanLoseKeys(scenario) && (scenario == DrillScenario.EmptyRestart
            || policy?.StartsWith("allkeys", StringComparison.Ordinal) == true);
        var durable = canLoseDurableKeys ? (await SampleKeysAsync(includesVolatile: false).ConfigureAwait(false)).Patterns : [];
        var assessments = await ObserveAsync(scenario, _baselines, cancellationToken).ConfigureAwait(false);
        if (durable.Count > 0 && await SampleKeysAsync(includesVolatile: true).ConfigureAwait(false) is (var left, IsComplete: true))
        {
            results.WarnOfLostKeys(scenario, [.. durable.Except(left)]);
        }

        var verdicts = new Verdicts(scenario, _session.Now - _faultEnd, [.. apps.Select(app => Describe(app, assessments[app]))]);
        var doubtful = apps.Where(app => verdicts.NeedsConfirmation(app.Name)).ToArray();
        foreach (var app in apps.Except(doubtful))
        {
            results.Set(verdicts.Get(app.Name));
        }

        DrilledApp[] broken = [.. apps.Where(app => assessments[app].Recovery is null)];
        return doubtful.Length == 0 ? broken : await ConfirmAsync(verdicts, doubtful, broken, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Checks findings whose evidence isn't certain. The work must continue in a longer run without a fault, and stop again when the
    /// scenario is repeated. Returns the apps that must be restarted.
    /// </summary>
    private async Task<IReadOnlyList<DrilledApp>> ConfirmAsync(
        Verdicts first, DrilledApp[] doubtful, DrilledApp[] broken, CancellationToken cancellationToken)
    {
        // The last third of the control begins after the age at which the work stopped.
        var age = doubtful.Max(app => _faultEnd + ProvisionalAfter - _session.GetStartTime(app));
        var control = new[] { ControlTime.Min, options.Baseline, new[] { age * 1.5, ControlTime.Max }.Min() }.Max();
        var earlier = new Dictionary<DrilledApp, Baseline>(_baselines);
        await RestartAsync(broken, control, cancellationToken).ConfigureAwait(false);
        apps.ToList().ForEach(app => _baselines[app] = _baselines[app].Intersect(earlier[app]));

        var steady = Array.FindAll(doubtful, app => first.IsSteady(app.Name, _baselines[app]));
        foreach (var app in doubtful.Except(steady))
        {
            results.Set(first.GetIrregular(app.Name, _baselines[app]));
        }

        if (steady.Length == 0)
        {
            return [];
        }

        results.Begin($"Repeating {first.Scenario} to confirm a finding.");
        var repeated = await ObserveAsync(first.Scenario, steady.ToDictionary(app => app, app => _baselines[app]), cancellationToken)
            .ConfigureAwait(false);
        Array.ForEach(steady, app => results.Set(first.GetRepeated(app.Name, repeated[app])));
        return apps;
    }

    private bool CanLoseKeys(DrillScenario scenario) =>
        _session.Servers.IsCopy && (scenario == DrillScenario.EmptyRestart || scenario == DrillScenario.FullMemory);

    /// <summary>Restarts apps and records their baselines. If they may have failed for lack of data, all apps get a new copy.</summary>
    private async Task RestartAsync(IReadOnlyList<DrilledApp> selected, TimeSpan baseline, CancellationToken cancellationToken)
    {
        selected = _mayHaveLostKeys ? apps : selected;
        results.Begin($"Restarting {string.Join(", ", selected.Select(app => app.Name))} and recording a new baseline.");
        await _session.RestartAsync(selected, copiesData: _mayHaveLostKeys, cancellationToken).ConfigureAwait(false);
        _mayHaveLostKeys = false;
        var recorded = await _session.RecordBaselinesAsync(baseline, cancellationToken).ConfigureAwait(false);
        foreach (var app in selected)
        {
            // Aspire's proxy sometimes stops forwarding to a restarted resource until the AppHost restarts.
            if (app.Resource is not null && recorded[app] is { IsRunning: true, HasResponded: false } && _baselines[app].HasResponded)
            {
                throw new InvalidOperationException(
                    $"{app.Name} doesn't respond to requests after a restart without a fault. "
                    + "If its console log shows no problem, restart the AppHost.");
            }

            _baselines[app] = recorded[app];
        }

        results.AddBaselines(_baselines);
    }

    /// <summary>Injects a fault, and samples the apps until each has recovered or exited, or the timeout has elapsed.</summary>
    private async Task<Dictionary<DrilledApp, Assessment>> ObserveAsync(
        DrillScenario scenario, Dictionary<DrilledApp, Baseline> judged, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            _session.Sample();
            _mayHaveLostKeys |= CanLoseKeys(scenario);
            _missedFault = await _session.InjectAsync(scenario, apps.Where(app => _baselines[app].WatchesRedis), end.Token)
                .ConfigureAwait(false);
            var samples = _session.Sample().ToDictionary(first => first.Key, first => new List<AppSample> { first.Value });
            _faultEnd = _session.Now;
            var assessments = judged.ToDictionary(one => one.Key, one => Judge.Assess(one.Value, samples[one.Key]));

            bool IsOpen(DrilledApp app) => assessments[app] is { Recovery: null, HasExited: false } now && judged[app].IsRunning
                && _session.Now - _faultEnd < GetTimeout(app) + (now.Problems.Count == 0 ? SettleGrace : TimeSpan.Zero);

            // An app that calls one that has exited is unlikely to recover.
            TimeSpan GetTimeout(DrilledApp app) => assessments.Any(other => other.Value.HasExited && app.DependsOn(other.Key))
                ? new[] { SettleGrace, options.RecoveryTimeout }.Min()
                : options.RecoveryTimeout;
            while (judged.Keys.Any(IsOpen))
            {
                foreach (var (app, sample) in await _session.NextSampleAsync(cancellationToken).ConfigureAwait(false))
                {
                    // A recovery is final, unless the app exits while others are still being judged.
                    samples[app].Add(sample);
                    if (judged.TryGetValue(app, out var baseline) && (assessments[app].Recovery is null || sample.HasExited))
                    {
                        assessments[app] = Judge.Assess(baseline, samples[app]);
                        ShowProvisional(scenario, app, assessments[app]);
                    }
                }
            }

            return assessments;
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
        }
    }

    private void ShowProvisional(DrillScenario scenario, DrilledApp app, Assessment assessment)
    {
        var elapsed = _session.Now - _faultEnd;
        var delay = scenario == DrillScenario.SilentConnections ? SilenceProvisionalAfter : ProvisionalAfter;
        results.Set(assessment.Problems.Count > 0 && elapsed >= delay
            ? Verdicts.Provisional(scenario, elapsed, Describe(app, assessment))
            : new(new(app.Name, scenario.Name, DrillOutcome.Running)));
    }

    private JudgedApp Describe(DrilledApp app, Assessment assessment) => new(app.Name, _baselines[app], assessment)
    {
        UsesRedis = app.UsesRedis,
        HasMissedFault = _missedFault.Contains(app),
        HasWritten = app.Traffic.HasWritten,
        Clients = app.Clients,
        Dependencies = [.. apps.Where(app.DependsOn).Select(other => other.Name)],
    };
}
