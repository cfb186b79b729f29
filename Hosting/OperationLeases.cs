namespace RedisTopologies.Hosting;

/// <summary>Specifies an operation that keeps a resource busy.</summary>
internal enum Operation
{
    Drill,
    Migration,
    Resize,
    Experiment,
    Fault,

    /// <summary>An experiment run that temporarily sets <c>min-replicas-to-write</c> on the nodes.</summary>
    Remedy,
}

/// <summary>Tracks which resources are busy. This class is thread-safe.</summary>
/// <remarks>
/// A drill excludes every other operation, and a migration excludes another migration. A remedy excludes a resize, because
/// <c>min-replicas-to-write</c> can make a node discard the keys that are moved to it. The rest can overlap, so that a test can inject a
/// fault during a resize.
/// </remarks>
internal sealed class OperationLeases
{
    private readonly Lock _gate = new();
    private readonly List<Lease> _held = [];

    /// <summary>Returns the oldest operation on a resource, or null if the resource is idle.</summary>
    public Operation? Find(string resource)
    {
        lock (_gate)
        {
            return _held.Find(lease => lease.Resources.Contains(resource))?.Operation;
        }
    }

    /// <summary>Returns whether an operation is running on a resource.</summary>
    public bool IsRunning(Operation operation, string resource)
    {
        lock (_gate)
        {
            return _held.Exists(lease => lease.Operation == operation && lease.Resources.Contains(resource));
        }
    }

    /// <summary>Marks resources as busy until the returned lease is disposed.</summary>
    /// <exception cref="DistributedApplicationException">A resource is busy with an operation that excludes this one.</exception>
    public IDisposable Acquire(Operation operation, params string[] resources)
    {
        lock (_gate)
        {
            ThrowIfBusy(operation, resources);
            return Hold(operation, resources);
        }
    }

    /// <summary>Marks resources as busy without checking for conflicts. Use it for a step of an operation that has a lease.</summary>
    public IDisposable Hold(Operation operation, params string[] resources)
    {
        lock (_gate)
        {
            _held.Add(new(this, operation, resources));
            return _held[^1];
        }
    }

    /// <summary>Throws a <see cref="DistributedApplicationException"/> if an operation can't start on the resources now.</summary>
    public void ThrowIfBusy(Operation operation, params string[] resources)
    {
        lock (_gate)
        {
            foreach (var lease in _held.Where(lease => Conflict(operation, lease.Operation)))
            {
                if (lease.Resources.Intersect(resources).FirstOrDefault() is { } busy)
                {
                    throw new DistributedApplicationException(Describe(lease.Operation, busy));
                }
            }
        }
    }

    private static bool Conflict(Operation one, Operation other) =>
        (one, other) is (Operation.Drill, _) or (_, Operation.Drill) or (Operation.Migration, Operation.Migration)
            or (Operation.Remedy, Operation.Resize) or (Operation.Resize, Operation.Remedy);

    private static string Describe(Operation operation, string resource) => operation switch
    {
        Operation.Fault => $"{resource} has an injected fault. Heal it first.",
        Operation.Experiment or Operation.Remedy => $"An experiment on {resource} is running. Wait for it to end.",
        _ => $"A {operation.ToString().ToLowerInvariant()} that involves {resource} is running. Wait for it to end, or cancel it.",
    };

    private sealed class Lease(OperationLeases owner, Operation operation, string[] resources) : IDisposable
    {
        public Operation Operation => operation;

        public string[] Resources => resources;

        public void Dispose()
        {
            lock (owner._gate)
            {
                owner._held.Remove(this);
            }
        }
    }
}
