using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control;

/// <summary>Owns the running topologies of the application. It is empty until the application starts.</summary>
internal sealed class RunningTopologies(AppHostServices services) : IAsyncDisposable
{
    private readonly List<RunningTopology> _all = [];

    public IReadOnlyList<RunningTopology> All => _all;

    /// <summary>Gets the running topology with the specified name.</summary>
    /// <exception cref="InvalidOperationException">The application hasn't started, or has no such topology.</exception>
    public RunningTopology this[string name] => _all.Find(topology => topology.Name == name)
        ?? throw new InvalidOperationException($"The topology {name} isn't running. Start the application that contains it first.");

    public RunningTopology Add(TopologyPlan plan)
    {
        _all.Add(new RunningTopology(plan, services));
        return _all[^1];
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_all.Select(topology => topology.DisposeAsync().AsTask())).ConfigureAwait(false);
}
