using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Injects and heals the network faults of one topology. Commands, the live page and the test kit all use this class.</summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="relay">The topology's fault relay, or null if it has none.</param>
/// <param name="leases">The operations that are running.</param>
/// <param name="verify">Throws if a fault would miss a link that it should affect.</param>
/// <param name="publish">Shows the active faults in the dashboard.</param>
/// <param name="logger">The topology's logger.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and a fault can end during shutdown.")]
internal sealed class FaultInjector(
    TopologyPlan plan,
    FaultRelay? relay,
    OperationLeases leases,
    Func<NetworkFault, CancellationToken, Task> verify,
    Func<Task> publish,
    ILogger logger)
{
    /// <summary>The maximum number of faults that can be active in a topology. Every connection is checked against each one.</summary>
    public const int MaxFaults = 64;

    private readonly SemaphoreSlim _changing = new(1, 1);
    private volatile IReadOnlyList<ActiveFault> _active = [];
    private IDisposable? _lease;
    private int _decryptions;

    /// <summary>Gets a callback that is invoked for each fault, just before the fault is logged and takes effect.</summary>
    public Action<NetworkFault>? Injected { get; init; }

    /// <summary>Gets the faults that are in effect, oldest first.</summary>
    public IReadOnlyList<ActiveFault> Active => _active;

    /// <summary>Gets a message that explains why network faults can't be injected into this topology, or null if they can.</summary>
    public string? UnavailableReason => plan.Faults.UnavailableReason;

    /// <inheritdoc cref="FaultRelay.QueuedBytes"/>
    public long QueuedBytes => relay?.QueuedBytes ?? 0;

    /// <summary>Returns the active faults that name a node, or all active faults if the node is null.</summary>
    public IReadOnlyList<NetworkFault> GetFaults(string? node) =>
        [.. _active.Select(active => active.Fault).Where(fault => node is null || fault.Nodes.Contains(node))];

    public bool IsPartitioned(string node) => GetFaults(node).Any(fault => fault is NetworkFault.Partition);

    /// <summary>Injects a fault, and returns when it is in effect and shown in the dashboard.</summary>
    /// <exception cref="DistributedApplicationException">The fault is invalid, or it can't be injected on this machine.</exception>
    public async Task<ActiveFault> InjectAsync(NetworkFault fault, CancellationToken cancellationToken)
    {
        using var lease = fault is ClientFault ? null : leases.Acquire(Operation.Fault, plan.Name);
        var available = GetRelay(fault.Nodes);
        var injected = new ActiveFault(fault, ended => EndAsync(active => active == ended));
        await ChangeAsync(
            async () =>
            {
                if (Validate(fault) is { } error)
                {
                    throw new DistributedApplicationException(error);
                }

                await available.IdentifyCallersAsync(cancellationToken).ConfigureAwait(false);
                await verify(fault, cancellationToken).ConfigureAwait(false);
                _active = [.. _active, injected];
                Injected?.Invoke(fault);
                HostingLog.FaultInjected(logger, plan.Name, fault.Description);
            },
            cancellationToken).ConfigureAwait(false);
        return injected;
    }

    /// <summary>Makes TLS clients reconnect, and decrypts their connections while an operation runs.</summary>
    /// <remarks>The operation can then drop a reply without closing the connections first, which could fail another command.</remarks>
    /// <exception cref="DistributedApplicationException">Network faults aren't available.</exception>
    public async Task<T> DecryptDuringAsync<T>(Func<Task<T>> operation, CancellationToken cancellationToken)
    {
        var available = GetRelay([]);
        await ChangeAsync(
            async () =>
            {
                await available.IdentifyCallersAsync(cancellationToken).ConfigureAwait(false);
                _decryptions++;
            },
            cancellationToken).ConfigureAwait(false);
        try
        {
            return await operation().ConfigureAwait(false);
        }
        finally
        {
            await ChangeAsync(() => Task.FromResult(_decryptions--), CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Resets every connection to and from a node, and returns the number of connections.</summary>
    /// <exception cref="DistributedApplicationException">Network faults aren't available.</exception>
    public async Task<int> ResetConnectionsAsync(string node, CancellationToken cancellationToken)
    {
        using var lease = leases.Acquire(Operation.Fault, plan.Name);
        var (available, count) = (GetRelay([node]), 0);
        await ChangeAsync(
            async () =>
            {
                await available.IdentifyCallersAsync(cancellationToken).ConfigureAwait(false);
                count = available.Reset(node);
            },
            cancellationToken).ConfigureAwait(false);
        return count;
    }

    /// <summary>Ends the faults that name a node, or any node if the argument is null. Returns the faults that ended.</summary>
    public Task<IReadOnlyList<ActiveFault>> HealAsync(string? node = null) =>
        EndAsync(active => active.Fault.Nodes.Any(name => name == (node ?? name)));

    /// <summary>Ends the faults that don't outlast a restart of the node.</summary>
    public Task OnNodeStartingAsync(string node) => GetFaults(node).Any(fault => fault.EndsOnRestart)
        ? EndAsync(active => active.Fault.EndsOnRestart && active.Fault.Nodes.Contains(node))
        : Task.CompletedTask;

    private FaultRelay GetRelay(IReadOnlyList<string> nodes)
    {
        var names = plan.Nodes.Select(node => node.Name).ToArray();
        return relay is null ? throw new DistributedApplicationException(UnavailableReason!)
            : nodes.Except(names).FirstOrDefault() is { } unknown
                ? throw new DistributedApplicationException(
                    $"{plan.Name} has no node '{unknown}'. Its nodes are {string.Join(", ", names)}.")
                : relay;
    }

    private string? Validate(NetworkFault fault) => fault.Error
        ?? (_active.Count >= MaxFaults ? $"{plan.Name} already has {MaxFaults} active faults. Heal some of them first."
            : fault is NetworkFault.Partition && plan.Members.All(node => fault.Nodes.Contains(node.Name))
                ? $"The partition would have no effect, because {plan.Name} has no node on the other side."
            : null);

    private async Task<IReadOnlyList<ActiveFault>> EndAsync(Func<ActiveFault, bool> shouldEnd)
    {
        ActiveFault[] ended = [];
        await ChangeAsync(
            () =>
            {
                ended = [.. _active.Where(shouldEnd)];
                _active = [.. _active.Except(ended)];
                Array.ForEach(ended, active => HostingLog.FaultEnded(logger, plan.Name, active.Fault.Description));
                return Task.CompletedTask;
            },
            CancellationToken.None).ConfigureAwait(false);
        return ended;
    }

    /// <summary>Changes the list of active faults, and then applies it to the relay and the dashboard.</summary>
    private async Task ChangeAsync(Func<Task> change, CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            var previous = _lease;
            _lease = _active.Count > 0 ? leases.Hold(Operation.Fault, plan.Name) : null;
            relay?.Apply(_active, decryptsClients: _decryptions > 0);
            previous?.Dispose();
            _changing.Release();
        }

        await publish().ConfigureAwait(false);
    }
}
