using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies;

/// <summary>Represents an injected fault. Disposing it ends the fault.</summary>
public sealed class FaultScope : IAsyncDisposable
{
    /// <summary>How long to observe the writes in a cluster when a fault doesn't specify a key.</summary>
    private static readonly TimeSpan ObservationTime = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ExceptionWatcher _exceptions;
    private readonly RunningFault _fault;
    private Task<bool> _metTraffic = Task.FromResult(true);

    private FaultScope(RunningFault fault, string node, ExceptionWatcher exceptions) =>
        (_fault, Node, _exceptions) = (fault, node, exceptions);

    /// <summary>Gets the name of the node that the fault targets. For a split, this is the first node that it names.</summary>
    public string Node { get; }

    /// <summary>Ends the fault, and restarts or resumes its node if necessary. The topology may not have recovered yet.</summary>
    /// <exception cref="FaultCheckException">
    /// A network fault met no client traffic. If the calling code threw an exception while the fault was active, that is the inner
    /// exception.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        var thrown = _exceptions.Stop();
        if (_disposed.TrySetResult() && !await _metTraffic.ConfigureAwait(false))
        {
            var cause = thrown is null
                ? string.Empty
                : $"\nThis exception was thrown during the fault, and may be the cause: {thrown.GetType().Name}: {thrown.Message}";
            throw new FaultCheckException(_fault.DescribeNoTraffic() + cause, thrown);
        }
    }

    internal static async Task<FaultScope> StartAsync(
        ExperimentTopology topology, Fault fault, ExceptionWatcher exceptions, CancellationToken cancellationToken)
    {
        topology.Validate(fault.Definition);
        var target = await SelectTargetAsync(topology, fault, cancellationToken).ConfigureAwait(false);
        var running = new RunningFault(topology, fault.Definition, target);
        var before = await topology.Activity.SampleAsync(target.Shard.Nodes, cancellationToken).ConfigureAwait(false);
        var reservation = topology.Reserve();
        try
        {
            await running.StartAsync(onEffect: null, waitForWrite: null, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            reservation.Dispose();
            await running.EndAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        var scope = new FaultScope(running, target.Node, exceptions);
        scope._metTraffic = scope.EndLaterAsync(topology, fault.Duration, before, reservation);
        exceptions.Start();
        return scope;
    }

    private static async Task<FaultTarget> SelectTargetAsync(ExperimentTopology topology, Fault fault, CancellationToken cancellationToken)
    {
        var definition = fault.Definition;
        var shards = topology.GetShards(await topology.Controller.PollAsync(cancellationToken).ConfigureAwait(false));
        IReadOnlyDictionary<string, long> changes = new Dictionary<string, long>(StringComparer.Ordinal);
        if (FaultTargeting.GetCandidates(definition, shards).Count > 1)
        {
            var start = await topology.Activity.SampleAsync(shards.Select(shard => shard.Primary), cancellationToken).ConfigureAwait(false);
            await Task.Delay(ObservationTime, topology.Time, cancellationToken).ConfigureAwait(false);
            changes = await topology.Activity.CountWritesAsync(start, cancellationToken).ConfigureAwait(false);
            if (definition.Nodes.Count == 0 && changes.Values.Sum() == 0)
            {
                throw new DistributedApplicationException(
                    $"{topology.Name} has several primaries, and none of them is receiving writes. "
                    + $"Select one by calling {nameof(Fault.ForKey)} or {nameof(Fault.OnNode)} on the fault.");
            }
        }

        return FaultTargeting.Select(definition, shards, changes)
            ?? (definition.Nodes is [var node, ..] ? new FaultTarget(node, new Shard(node, [], [])) : null)
            ?? throw new DistributedApplicationException($"{topology.Name} has no primary to target. Wait until it has recovered.");
    }

    /// <summary>Ends the fault when it is disposed or its duration has elapsed. Returns whether it met client traffic.</summary>
    private async Task<bool> EndLaterAsync(
        ExperimentTopology topology, TimeSpan? duration, IReadOnlyDictionary<string, NodeActivity> before, IDisposable reservation)
    {
        using (reservation)
        {
            try
            {
                await _disposed.Task.WaitAsync(duration ?? Timeout.InfiniteTimeSpan, topology.Time)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!_fault.AffectsHeartbeats)
                {
                    return _fault.HadEffect;
                }

                // A node that no longer replies may have served clients, so it counts as active.
                var after = await topology.Activity.SampleAsync(before.Keys, CancellationToken.None).ConfigureAwait(false);
                return _fault.HadEffect && before.Any(node => !after.TryGetValue(node.Key, out var now) || now.HasServedSince(node.Value));
            }
            finally
            {
                await _fault.EndAsync().ConfigureAwait(false);
            }
        }
    }
}
