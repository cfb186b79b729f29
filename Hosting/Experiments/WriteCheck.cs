using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;
using static RedisTopologies.Hosting.Experiments.CheckLimits;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Runs one check: writes before, during and after a fault, restores the topology, and reads the data back.</summary>
internal sealed partial class WriteCheck<T>(
    ExperimentTopology topology, Fault fault, Func<int, Task> write, CheckedData<T> data, WriteCheckOptions options)
{
    private const string AfterFault = "after the fault";

    /// <summary>The time that a topology gets to become healthy. It allows for a full synchronization.</summary>
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the topology must stay healthy, because a failover that began during the fault can complete after it.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(1);

    /// <summary>The time that the client gets to resume writing after the topology has converged.</summary>
    private static readonly TimeSpan ResumeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long a fault that has met no traffic is extended, in case the writer or a node was only stalled.</summary>
    private static readonly TimeSpan TrafficTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long a fault is extended for a late failover. It covers the 30 seconds that Sentinel waits by default.</summary>
    private static readonly TimeSpan LateFailoverTimeout = TimeSpan.FromSeconds(55);

    /// <summary>The interval between checks of conditions that need no I/O.</summary>
    private static readonly TimeSpan ConditionInterval = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _time = topology.Time;
    private readonly CheckRecorder _recorder = new(topology.Name, fault, options, topology.Time);
    private readonly CheckReader<T> _reader = new(topology, data, options.DrainTimeout);
    private IDisposable? _reservation;
    private bool _hasStartedPromotion;
    private bool _hasMissedFailover;

    private TimeSpan Duration => fault.Duration ?? Fault.DefaultDuration;

    /// <summary>Runs the check. The returned writes are acknowledged, rejected or unknown.</summary>
    /// <param name="cancellationToken">A token to cancel the check. The topology is restored first.</param>
    public async Task<(WriteReport Report, T Before, T After)> RunAsync(CancellationToken cancellationToken)
    {
        topology.Validate(fault.Definition);

        // The heartbeats between the nodes would count as traffic, even if no write fell into the fault.
        if (fault.Definition is { Network: not null, StopsNode: false } && options.Interval >= Duration)
        {
            throw new FaultCheckException(
                $"The fault '{fault}' could meet no traffic, because it lasts {Format(Duration)} and a write starts only every "
                + $"{Format(options.Interval)}. Decrease {nameof(options.Interval)} or lengthen the fault.");
        }

        if (!await topology.WaitUntilHealthyAsync(TimeSpan.Zero, RecoveryTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw CreateUnhealthyFailure("before the check");
        }

        // To drop a reply, the relay must decrypt TLS, which forces clients to reconnect. Start decrypting before the first write, because
        // a write that fails during the reconnection has an unknown outcome and could hide a duplicate.
        var check = fault.Definition.Network?.Invoke(topology.Name) is NetworkFault.DropReply
            ? topology.Controller.Faults.DecryptDuringAsync(() => CheckAsync(cancellationToken), cancellationToken)
            : CheckAsync(cancellationToken);
        return await check.ConfigureAwait(false);
    }

    private async Task<(WriteReport Report, T Before, T After)> CheckAsync(CancellationToken cancellationToken)
    {
        var before = await _reader.ReadSettledAsync(_ => false, "before the fault", cancellationToken).ConfigureAwait(false);
        var writer = new CheckWriter(write, data.GetFirstId(before), _recorder, options, _time);
        var target = options.SkipControl ? null : await RunControlAsync(writer, before, cancellationToken).ConfigureAwait(false);
        var (report, after) = await RunWithFaultAsync(writer, target, before, cancellationToken).ConfigureAwait(false);
        if (data.Compare(report, before, after).IsMissingWrites)
        {
            if (!options.SkipControl && WriteLedger.HaveOverlap(report.Writes))
            {
                await RunOverlapControlAsync(writer.NextId, after, cancellationToken).ConfigureAwait(false);
            }

            if (_reader.HasSeenLateWrites && options.WaitsForMissingWrites)
            {
                _warnings.Add(
                    $"Some writes appeared only after they were acknowledged. If that can take more than {Format(options.DrainTimeout)}, "
                    + $"increase {nameof(options.DrainTimeout)}.");
            }
        }
        else if (_hasMissedFailover)
        {
            _warnings.Add(
                "No failover was observed during the fault, so the check might not show what one would lose. "
                + $"Lengthen the fault with {nameof(Fault.For)}(duration).");
        }

        return (report with { Warnings = _warnings }, before, after);
    }

    /// <summary>Writes during the fault, and reads the data back. The target is null if no control run has selected it.</summary>
    private async Task<(WriteReport Report, T After)> RunWithFaultAsync(
        CheckWriter writer, FaultTarget? target, T before, CancellationToken cancellationToken)
    {
        try
        {
            await WriteWhileAsync(writer, token => RunFaultAsync(target, token), cancellationToken).ConfigureAwait(false);
            _recorder.StopWriting();
            await writer.DrainAsync(cancellationToken).ConfigureAwait(false);

            // Take the snapshot first. A write that is acknowledged after the read would otherwise appear to be lost.
            var report = _recorder.GetSnapshot(includeUnfinished: true);

            // Verify the reads again, because an app may fall back to a cache after an error.
            return await ReadsReachTopologyAsync(AfterFault, cancellationToken).ConfigureAwait(false)
                ? (report, await ReadBackAsync(report, before, AfterFault, cancellationToken).ConfigureAwait(false))
                : throw CreateCachedReadsFailure(AfterFault, hasWrites: true);
        }
        finally
        {
            _reservation?.Dispose();
        }
    }

    private Task<T> ReadBackAsync(WriteReport report, T before, string when, CancellationToken cancellationToken) =>
        _reader.ReadSettledAsync(
            after => options.WaitsForMissingWrites && data.Compare(report, before, after).IsMissingWrites, when, cancellationToken);

    /// <summary>Runs the writer, the observer and an operation concurrently until one of them ends, and then stops the others.</summary>
    private async Task WriteWhileAsync(CheckWriter writer, Func<CancellationToken, Task> operation, CancellationToken cancellationToken)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task[] tasks = [operation(stopping.Token), writer.RunAsync(stopping.Token), ObserveAsync(stopping.Token)];
        var first = await Task.WhenAny(tasks).ConfigureAwait(false);
        await stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        await first.ConfigureAwait(false);
    }

    private async Task RunFaultAsync(FaultTarget? target, CancellationToken cancellationToken)
    {
        if (target is null)
        {
            var warmUp = await WarmUpAsync(cancellationToken).ConfigureAwait(false);
            target = await SelectTargetAsync(warmUp, allowsBatches: false, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            // Wait until the writer has resumed, so that the pause for the control's read-back doesn't count as downtime.
            await WaitForAcknowledgmentAsync(_recorder.Now, cancellationToken).ConfigureAwait(false);
        }

        var running = new RunningFault(topology, fault.Definition, target);
        _reservation = topology.Reserve();
        var held = HoldFaultAsync(running, target, cancellationToken);
        await held.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Restore the topology even after a failure or a cancellation, but report the earlier exception.
        var restored = RestoreAsync(running, target);
        await restored.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await held.ConfigureAwait(false);
        await restored.ConfigureAwait(false);
        if (!running.HadEffect)
        {
            throw new FaultCheckException(running.DescribeNoTraffic());
        }

        var timeout = ResumeTimeout + options.Interval + options.WriteTimeout;
        if (!await WaitForNewWriteAsync(timeout, cancellationToken).ConfigureAwait(false))
        {
            _recorder.Add($"Writes still fail after {Format(timeout)}");
        }
    }

    private async Task WaitForAcknowledgmentAsync(TimeSpan since, CancellationToken cancellationToken)
    {
        var timeout = ClientTimeout + options.Interval;
        if (!await WaitUntilAsync(() => _recorder.CountAcknowledged(since) > 0, timeout, cancellationToken).ConfigureAwait(false))
        {
            var error = _recorder.GetSnapshot().LastError;
            throw new FaultCheckException($"No write succeeded for {Format(timeout)}, before any fault was injected. Last error: {error}");
        }
    }

    /// <summary>Injects the fault and waits for its duration. Promotes a replica meanwhile if the topology needs an operator.</summary>
    private async Task HoldFaultAsync(RunningFault running, FaultTarget target, CancellationToken cancellationToken)
    {
        var expectsFailover = topology.Resource.FailureDetectionTime < (fault.Duration ?? TimeSpan.MaxValue)
            && FaultTargeting.CausesElection(fault.Definition, target, topology.GetVoters());
        _recorder.StartInjection(target.Node);
        await running.StartAsync(
            _recorder.StartFault,
            () => WaitForNewWriteAsync(fault.Definition.ActionDelay + options.WriteTimeout, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        var end = _recorder.Now + Duration;
        if (topology.Resource.NeedsOperator && options.OperatorDelay < Duration
            && FaultTargeting.GetReplacements(fault.Definition, target) is { Count: > 0 } replicas
            && !await WaitUntilAsync(() => running.IsOver, options.OperatorDelay, cancellationToken).ConfigureAwait(false))
        {
            // Let the failover select the most up-to-date replica, unless some replicas are on the primary's side.
            var replica = replicas.Count == target.Shard.Replicas.Count ? null : replicas[0];
            _recorder.Add($"Operator promotes {replica ?? "a replica"} after {Format(options.OperatorDelay)}");

            // An interrupted promotion could leave the replicas divided between two masters. A failed one can also leave two masters.
            _hasStartedPromotion = true;
            await topology.Controller.ForceFailOverAsync(replica, CancellationToken.None).ConfigureAwait(false);
        }

        await WaitUntilAsync(() => running.IsOver, end - _recorder.Now, cancellationToken).ConfigureAwait(false);
        await WaitUntilAsync(() => running.IsOver || running.HadEffect, TrafficTimeout, cancellationToken).ConfigureAwait(false);
        if (expectsFailover)
        {
            // If the fault ended during a slow election, an app that loses writes in a failover would pass.
            var extension = fault.Duration is null ? LateFailoverTimeout : TimeSpan.Zero;
            await WaitUntilAsync(() => running.IsOver || topology.HasFailedOver(target.Shard), extension, cancellationToken)
                .ConfigureAwait(false);
            _hasMissedFailover = !topology.HasFailedOver(target.Shard);
        }
    }

    /// <summary>Ends the fault and waits until the topology is healthy. It can't be canceled.</summary>
    private async Task RestoreAsync(RunningFault running, FaultTarget target)
    {
        _recorder.EndFault();
        await running.EndAsync().ConfigureAwait(false);

        // A killed primary restarts as a replica.
        if (_hasStartedPromotion && fault.Definition.Action != FaultAction.Kill)
        {
            _recorder.Add($"Operator demotes {target.Shard.Primary}");
            try
            {
                await topology.Controller.DemoteAsync(target.Shard.Primary, CancellationToken.None).ConfigureAwait(false);
            }
            catch (RedisException failure)
            {
                // The node may still be the only master, or may only be slow to synchronize. The topology's health decides.
                _recorder.Add($"The demotion failed: {failure.Message}");
            }
        }

        if (!await topology.WaitUntilHealthyAsync(SettlingTime, RecoveryTimeout, CancellationToken.None).ConfigureAwait(false))
        {
            throw CreateUnhealthyFailure(AfterFault);
        }

        _recorder.Add("Topology is healthy");
    }

    /// <summary>Records role changes and reports progress until the token is canceled.</summary>
    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        var roles = new Dictionary<string, NodeRole>(StringComparer.Ordinal);
        var observed = await topology.Controller.PollAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            foreach (var node in observed.Nodes)
            {
                var name = topology.GetName(node);
                if (roles.TryGetValue(name, out var previous) && previous != node.Role)
                {
                    _recorder.Add($"{name}: {NodeStatus.GetRoleText(topology.Resource, node)}");
                }

                roles[name] = node.Role;
            }

            options.Progress?.Invoke(_recorder.GetSnapshot());
            observed = await topology.Controller.Observer.NextAsync(ExperimentTopology.PollInterval, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a write that starts after this call is acknowledged. Returns false if the timeout elapses first.</summary>
    private Task<bool> WaitForNewWriteAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var now = _recorder.Now;
        return WaitUntilAsync(() => _recorder.CountAcknowledged(now) > 0, timeout, cancellationToken);
    }

    private async Task<bool> WaitUntilAsync(Func<bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        for (var end = _recorder.Now + timeout; !condition();)
        {
            if (_recorder.Now >= end)
            {
                return false;
            }

            await Task.Delay(ConditionInterval, _time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private FaultCheckException CreateUnhealthyFailure(string when) => new(
        $"{topology.Name} wasn't healthy {when}: {topology.Controller.Description?.ProblemText}. Check the logs of its nodes.");
}
