using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Runs everything before the first fault: the start of the apps, the coverage check, and the baseline.</summary>
internal sealed class BaselineRun(DrillSession session, Judge judge, DrillOptions options, DrillProgress progress)
{
    private readonly AppStartup _startup = new(session, judge);

    /// <summary>Returns the reason that the drill can't reach a verdict, as a clause, or null if it can.</summary>
    /// <exception cref="DistributedApplicationException">A budget names a request that wasn't discovered.</exception>
    public async Task<string?> RunAsync(IReadOnlyList<DrillScenario> scenarios, CancellationToken cancellationToken)
    {
        await _startup.BeginAsync(cancellationToken).ConfigureAwait(false);
        var check = new CoverageCheck(session, options, progress);
        var facts = await check.RunAsync(options.DiscoversFirst, cancellationToken).ConfigureAwait(false);
        await RecordAsync(facts, cancellationToken).ConfigureAwait(false);
        if (options is { Discover: null, IsStandalone: false } && facts.HasSites
            && new CoverageAdvice(judge, facts, options, scenarios).NeedsDiscovery)
        {
            // Check the confirmation before discovering requests. A drill that can't prompt the user skipped this check at startup, because
            // it didn't yet know whether it would need discovery.
            var confirming = options.HasTraffic
                ? Task.CompletedTask
                : session.Confirmation.ConfirmAsync(discovers: true, prompt: null, progress.Warn, cancellationToken);
            await session.Recorder.RecordDuringAsync(confirming).ConfigureAwait(false);
            if (session.Confirmation.Obstacle is { } obstacle)
            {
                return obstacle;
            }

            var (known, start) = (session.Apps.Sum(app => app.Requests.Count), session.Recorder.Now);
            facts = await check.RunAsync(discovers: true, cancellationToken).ConfigureAwait(false);

            // Record the baseline again if discovery found new requests, or if a slow app started using Redis during discovery.
            if (session.Apps.Sum(app => app.Requests.Count) > known
                || judge.Timeline.Apps.Any(app =>
                    HasWork(app.GetPeriod(start, session.Recorder.Now).Signals.Except(judge.GetBaseline(app).Watched))))
            {
                await RecordAsync(facts, cancellationToken).ConfigureAwait(false);
            }
        }

        var advice = new CoverageAdvice(judge, facts, options, scenarios);
        var unmatched = session.Keys.Unmatched.Select(pattern => $"No key that the apps used matches {pattern}.");
        progress.ShowCoverage(
            "Coverage after the baseline:", [.. facts.Describe(), .. Disclose(facts), .. unmatched, .. advice.Describe()]);
        if (advice.Obstacle is null)
        {
            AppFinder.ValidateBudgets(options, session.Apps);
        }

        return advice.Obstacle;
    }

    private static bool HasWork(IEnumerable<Signal> signals) =>
        signals.Any(signal => signal.IsWork || signal.Kind == SignalKind.Subscription);

    /// <summary>Shows what the requests cover, and records a baseline that replaces any earlier one.</summary>
    private async Task RecordAsync(CoverageFacts facts, CancellationToken cancellationToken)
    {
        DiscardBaseline();
        UpdateApps();
        var idle = session.Apps.Where(app => app.UsesRedis && (facts.HasDiscovered || facts.Requests.Count > 0)
            && !HasWork(app.Timeline.Signals)
            && !facts.Requests.SelectMany(request => request.Signals).Any(one => one.App == app.Name));
        progress.ShowCoverage(
            "Coverage:", [.. facts.Describe(), .. Disclose(facts), .. idle.Select(app => $"{app.Name} has been idle so far.")]);

        await _startup.FinishAsync(facts.HasDiscovered, cancellationToken).ConfigureAwait(false);
        await RecordPhaseAsync("Recording the baseline.", cancellationToken).ConfigureAwait(false);
        if (judge.Timeline.Apps.Any(app => judge.GetBaseline(app) is { IsDisturbed: true } or { HasLateStart: true }))
        {
            DiscardBaseline();
            await RecordPhaseAsync("Recording the baseline again, because an app may still have been warming up.", cancellationToken)
                .ConfigureAwait(false);
        }

        await ExtendAsync(judge.Timeline.Phases[^1], cancellationToken).ConfigureAwait(false);
    }

    private async Task ExtendAsync(Phase baseline, CancellationToken cancellationToken)
    {
        while (BaselineExtension.IsNeeded(judge, options.Baseline.TotalSeconds))
        {
            progress.Begin("Extending the baseline to watch infrequent work.");
            await session.RecordForAsync(options.Baseline.TotalSeconds, cancellationToken).ConfigureAwait(false);
            baseline.End = session.Recorder.Now;
            UpdateApps();
        }
    }

    private void DiscardBaseline() => judge.Timeline.Phases.RemoveAll(phase => phase.Kind == PhaseKind.Baseline);

    private async Task RecordPhaseAsync(string step, CancellationToken cancellationToken)
    {
        progress.Begin(step);
        await session.RecordAsync(judge.Timeline, PhaseKind.Baseline, options.Baseline.TotalSeconds, cancellationToken)
            .ConfigureAwait(false);
        UpdateApps();
    }

    /// <summary>Adds the front ends that have received requests to the timeline, and removes the jobs that have finished.</summary>
    private void UpdateApps()
    {
        // Servers and consumers aren't meant to finish. A .NET host also exits with code 0 when a background service throws.
        foreach (var app in session.Apps.Where(app => session.Apps.Count > 1
            && app is { Origin: null, IsStopped: true, Timeline.Exits: [{ Code: 0 }] }
            && !app.Traffic.Queues.Any() && !app.Timeline.Signals.Exists(signal => signal.Kind == SignalKind.Subscription)
            && app.Timeline.GetPeriod(0, double.MaxValue).Samples.All(sample => sample.LoggedErrors.Count == 0)))
        {
            app.IsJob = true;
            options.Omissions.Add($"{app.Name} (finished by itself)");
            progress.Warn(
                $"{app.Name} finished by itself, so it isn't judged. To let it finish before the drill begins, pass --jobs {app.Name}.");
        }

        judge.Timeline.Apps = [.. session.Apps.Select(app => app.Timeline)];
    }

    /// <summary>Returns a sentence for each option that makes the apps behave differently than in production.</summary>
    private IEnumerable<string> Disclose(CoverageFacts facts)
    {
        const string effect = "so the impact can be worse than in production.";
        if (options.DisableLocalCache)
        {
            yield return facts.LocalCaches.Values.Any(library => library is not null)
                ? $"The memory tier of HybridCache and FusionCache is disabled, {effect}"
                : "Memory tiers are disabled, but no app seems to use HybridCache or FusionCache.";
        }

        if (session.DeletesCacheEntries)
        {
            yield return "Any entries of HybridCache are deleted from the copy after each use, so stale values in them go unnoticed.";
        }

        if (options.DeleteKeys.Count > 0)
        {
            yield return $"Keys that match {string.Join(" or ", options.DeleteKeys)} are deleted from the copy after each use, {effect} "
                + "Stale values in those keys go unnoticed.";
        }
    }
}
