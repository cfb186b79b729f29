using RedisTopologies.Hosting.Running;

namespace RedisTopologies.Hosting.Drills;

/// <summary>Holds one <see cref="DrillSlot"/> for each topology, and tracks the resources that drills and migrations are using.</summary>
internal sealed class DrillSlots
{
    private readonly Lock _gate = new();
    private readonly List<DrillSlot> _all = [];
    private readonly HashSet<IResource> _reserved = [];

    public IReadOnlyList<DrillSlot> All => _all;

    public DrillSlot Add(RunningTopology topology, string appHostDirectory)
    {
        _all.Add(new DrillSlot(topology, this, appHostDirectory));
        return _all[^1];
    }

    /// <summary>Reserves resources, so that two drills can't restart the same app and a migration can't move a drill's copy.</summary>
    /// <returns>An object that releases the resources when it's disposed.</returns>
    /// <exception cref="DistributedApplicationException">A resource is already reserved.</exception>
    public IDisposable Reserve(IResource[] resources)
    {
        lock (_gate)
        {
            ThrowIfReserved(resources);
            _reserved.UnionWith(resources);
            return new Reservation(this, resources);
        }
    }

    /// <summary>Throws a <see cref="DistributedApplicationException"/> if a resource is reserved.</summary>
    public void ThrowIfReserved(params IResource[] resources)
    {
        lock (_gate)
        {
            if (Array.Find(resources, _reserved.Contains) is { } busy)
            {
                throw new DistributedApplicationException(
                    $"A drill or a migration that involves {busy.Name} is running. Wait for it to end, or cancel it.");
            }
        }
    }

    private sealed class Reservation(DrillSlots slots, IResource[] resources) : IDisposable
    {
        public void Dispose()
        {
            lock (slots._gate)
            {
                slots._reserved.ExceptWith(resources);
            }
        }
    }
}
