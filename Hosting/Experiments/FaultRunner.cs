using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Injects faults into a running topology and checks what happens to writes meanwhile.</summary>
/// <remarks>In a test, use the corresponding methods of <c>TestTopology</c> in the RedisTopologies.Testing package.</remarks>
internal sealed class FaultRunner
{
    private readonly Lazy<ExperimentTopology> _topology;

    /// <summary>Initializes a new instance of the <see cref="FaultRunner"/> class.</summary>
    /// <param name="services">The services of the running application.</param>
    /// <param name="topology">The topology.</param>
    public FaultRunner(IServiceProvider services, RedisTopologyResource topology)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(topology);

        // A runner can be created before the application starts.
        var topologies = services.GetRequiredService<RunningTopologies>();
        _topology = new(() => new ExperimentTopology(topologies[topology.Name]), LazyThreadSafetyMode.PublicationOnly);
    }

    public FaultRunner(RunningTopology topology) => _topology = new(new ExperimentTopology(topology));

    /// <summary>Gets the names of the nodes that still acted as primaries in the latest poll, although they had been replaced.</summary>
    public IReadOnlyList<string> DeposedPrimaries =>
        Topology.Controller.Description is { } description ? Topology.GetDeposedPrimaries(description) : [];

    private ExperimentTopology Topology => _topology.Value;

    /// <summary>
    /// Makes a node a replica if it is a deposed master in a topology without automatic failover. This discards the writes that only that
    /// node has. Other topologies demote such a node themselves.
    /// </summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="cancellationToken">A token to cancel the wait for the node to synchronize.</param>
    /// <exception cref="RedisLib.RedisException">The node is still partitioned from the master, or it didn't synchronize.</exception>
    public async Task DemoteIfDeposedAsync(string node, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        if (Topology.Resource.NeedsOperator
            && await Topology.Controller.PollAsync(cancellationToken).ConfigureAwait(false) is { Masters.Count: > 0 } description
            && Topology.GetDeposedPrimaries(description).Contains(node))
        {
            await Topology.Controller.DemoteAsync(node, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Injects a fault that lasts until the result is disposed, or until its <see cref="Fault.Duration"/> has elapsed.</summary>
    /// <param name="fault">The fault.</param>
    /// <param name="cancellationToken">A token to cancel the injection.</param>
    /// <exception cref="DistributedApplicationException">The fault can't be injected into this topology.</exception>
    public Task<FaultScope> InjectAsync(Fault fault, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(fault);

        // This method must not be async, because the watcher has to attach itself to the caller's execution context.
        return FaultScope.StartAsync(Topology, fault, new ExceptionWatcher(), cancellationToken);
    }

    /// <summary>
    /// Writes ascending IDs before, during and after a fault, waits until the topology has recovered, and reports the outcome of each
    /// write.
    /// </summary>
    /// <param name="fault">The fault.</param>
    /// <param name="write">Stores an ID. The write counts as acknowledged unless the delegate throws.</param>
    /// <param name="readBack">
    /// Returns all stored IDs, including repetitions. It is also called before the first write, and the IDs start after the highest
    /// existing one. The existing IDs must still be present after the fault.
    /// </param>
    /// <param name="options">The options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancellationToken">A token to cancel the check. The topology is restored before the method throws.</param>
    /// <exception cref="FaultCheckException">
    /// The control run failed, the read-back didn't reach the topology, the fault met no traffic, no write succeeded before the fault, the
    /// data couldn't be read, or the topology didn't recover. See <see cref="FaultCheckException.Reason"/>.
    /// </exception>
    /// <exception cref="DistributedApplicationException">
    /// The fault can't be injected into this topology. The test kit also throws this exception if a service exits unexpectedly.
    /// </exception>
    public async Task<WriteReport> CheckWritesAsync(
        Fault fault,
        Func<int, Task> write,
        Func<Task<int[]?>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(fault);
        ArgumentNullException.ThrowIfNull(write);
        ArgumentNullException.ThrowIfNull(readBack);
        var ids = new CheckedData<int[]>(
            async () => [.. (await readBack().ConfigureAwait(false) ?? []).Order()],
            (first, second) => first.SequenceEqual(second),
            GetFirstId,
            CompareIds);
        var (report, before, after) = await new WriteCheck<int[]>(Topology, fault, write, ids, options ?? new())
            .RunAsync(cancellationToken).ConfigureAwait(false);
        return WriteLedger.Reconcile(report, before, after);
    }

    /// <summary>
    /// Increments a counter before, during and after a fault, waits until the topology has recovered, and compares the counter with the
    /// range of correct values.
    /// </summary>
    /// <param name="fault">The fault.</param>
    /// <param name="increment">Adds 1 to the counter. The increment counts as acknowledged unless the delegate throws.</param>
    /// <param name="readBack">Returns the counter. It is also called before the first increment.</param>
    /// <param name="options">The options, or <see langword="null"/> to use the defaults.</param>
    /// <param name="cancellationToken">A token to cancel the check. The topology is restored before the method throws.</param>
    /// <inheritdoc cref="CheckWritesAsync" path="/exception"/>
    public async Task<CounterReport> CheckCounterAsync(
        Fault fault,
        Func<Task> increment,
        Func<Task<long>> readBack,
        WriteCheckOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(fault);
        ArgumentNullException.ThrowIfNull(increment);
        ArgumentNullException.ThrowIfNull(readBack);
        var counter = new CheckedData<long>(readBack, (first, second) => first == second, _ => 1, CompareCounter);
        var (report, before, after) = await new WriteCheck<long>(Topology, fault, _ => increment(), counter, options ?? new())
            .RunAsync(cancellationToken).ConfigureAwait(false);
        return new CounterReport(report, before, after);
    }

    private static DataComparison CompareIds(WriteReport writes, int[] before, int[] after)
    {
        var report = WriteLedger.Reconcile(writes, before, after);
        return new(report.Lost.Count > 0, report.DescribeWrongData());
    }

    private static DataComparison CompareCounter(WriteReport increments, long before, long after)
    {
        var report = new CounterReport(increments, before, after);
        return new(report.Actual < report.Minimum, report.Violations);
    }

    private static int GetFirstId(int[] existing) =>
        existing.Append(0).Max() is var highest && highest < int.MaxValue - CheckWriter.MaxWrites
            ? highest + 1
            : throw new FaultCheckException(string.Create(
                CultureInfo.InvariantCulture, $"The existing ID {highest} leaves no room for new IDs. Delete the existing data first."));
}
