namespace RedisTopologies.Hosting.Planning;

/// <summary>Adds the nodes of a topology to the application model.</summary>
/// <remarks>
/// This normally happens once, in <see cref="Complete"/>. An AppHost that reads <see cref="RedisTopologyResource.Nodes"/> gets them
/// earlier, and a later change of settings then discards them.
/// </remarks>
internal interface ITopologyNodes
{
    /// <summary>Gets the plan that the nodes were created from, or null if they haven't been created yet.</summary>
    TopologyPlan? Plan { get; }

    /// <summary>Gets or sets the function that prepares a node to start. It runs before the AppHost's own handlers for the node.</summary>
    Func<IRedisNodeResource, CancellationToken, Task> Starting { get; set; }

    /// <summary>Decides how the nodes run on this machine with the current settings, which may probe for installed software.</summary>
    RuntimePlan PlanRuntime();

    /// <summary>Plans the nodes and adds them to the model, unless they already exist.</summary>
    TopologyPlan Create();

    /// <summary>Registers a callback that <see cref="Complete"/> invokes for each node.</summary>
    void Configure(Action<IResourceBuilder<IRedisNodeResource>> customize);

    /// <summary>
    /// Creates the nodes and applies the configuration that they inherit from the topology. Called once, before the application starts.
    /// </summary>
    TopologyPlan Complete();

    /// <summary>Discards the cached runtime plan, unless nodes have already been created from it.</summary>
    void ResetPlan();

    /// <summary>Discards the runtime plan and removes any existing nodes from the model. Called when a setting changes.</summary>
    void Reset();
}
