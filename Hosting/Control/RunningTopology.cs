using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Resizing;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control;

/// <summary>A topology in run mode: its plan and nodes, and the components that operate them.</summary>
/// <remarks>It is created once, before the application starts. Commands, faults and the live page all act through this object.</remarks>
internal sealed class RunningTopology : IAsyncDisposable
{
    public RunningTopology(TopologyPlan plan, AppHostServices services)
    {
        Plan = plan;
        Services = services;
        Controller = new TopologyController(plan, services);
        Resizer = new TopologyResizer(plan, Controller, services);
    }

    public string Name => Plan.Name;

    public RedisTopologyResource Resource => Plan.Resource;

    public TopologyPlan Plan { get; }

    public AppHostServices Services { get; }

    public TopologyController Controller { get; }

    public TopologyResizer Resizer { get; }

    /// <summary>Returns the options with which RedisLib connects to the topology as an app would.</summary>
    public async Task<RedisOptions> GetClientOptionsAsync(CancellationToken cancellationToken)
    {
        var connectionString = await Resource.ConnectionStringExpression.GetValueAsync(cancellationToken).ConfigureAwait(false);
        return RedisConnectionString.Parse(Resource.Mode, connectionString ?? string.Empty) with { Name = Name, Tls = Plan.Tls?.Client };
    }

    public async ValueTask DisposeAsync()
    {
        await Resizer.DisposeAsync().ConfigureAwait(false);
        await Controller.DisposeAsync().ConfigureAwait(false);
    }
}
