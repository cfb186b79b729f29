namespace Hosting.Tests.Topologies.Registration.Handles;

/// <summary>Describes the expected result of calling an Aspire extension method on a topology.</summary>
/// <param name="OnRedis">Calls the method on an <c>AddRedis</c> resource.</param>
/// <param name="OnTopology">Calls the method on a topology, or null if the method isn't available for topologies.</param>
internal sealed record MethodExpectation(
    Action<IResourceBuilder<RedisResource>> OnRedis, Action<IResourceBuilder<RedisTopologyResource>>? OnTopology = null)
{
    /// <summary>Gets a function that checks whether the call took effect, or null if the call is expected to fail.</summary>
    public Func<PreparedTopology, Task<bool>>? Effect { get; private init; }

    /// <summary>Gets the text that the error message must contain, or null if the call is expected to succeed.</summary>
    public string? Message { get; private init; }

    public bool IsForPublishing { get; private init; }

    public MethodExpectation Works(Func<PreparedTopology, bool> effect) => WorksAsync(prepared => Task.FromResult(effect(prepared)));

    public MethodExpectation WorksAsync(Func<PreparedTopology, Task<bool>> effect) => this with { Effect = effect };

    public MethodExpectation Fails(string message) => this with { Message = message };

    public MethodExpectation WhenPublished() => this with { IsForPublishing = true };
}

/// <summary>Represents a topology in an application that has run its pre-start steps.</summary>
internal sealed record PreparedTopology(RedisTopologyResource Topology, IDistributedApplicationBuilder Builder, IServiceProvider Services)
{
    /// <summary>Gets a value indicating whether a callback has called <see cref="MethodExpectations.Mark"/>.</summary>
    public bool IsMarked => Builder.Configuration[nameof(IsMarked)] is not null;

    public bool Has<T>(Func<T, bool>? matches = null) => Topology.Annotations.OfType<T>().Any(matches ?? (_ => true));

    public bool DataNodesHave<T>(Func<T, bool>? matches = null) =>
        Topology.DataNodes.All(node => node.Annotations.OfType<T>().Any(matches ?? (_ => true)));

    public bool HasCommand(string name) => Has<ResourceCommandAnnotation>(command => command.Name == name);

    public Task<Dictionary<string, object>> GetVariablesAsync(string resource) =>
        Builder.Resources.Single(one => one.Name == resource).VariablesAsync(Builder.ExecutionContext);

    /// <summary>Publishes a topology event and returns whether the AppHost's handler ran.</summary>
    public async Task<bool> HandlesAsync<T>(T raised)
        where T : Aspire.Hosting.Eventing.IDistributedApplicationEvent
    {
        await Builder.Eventing.PublishAsync(raised).WaitAsync(TimeSpan.FromSeconds(30));
        return IsMarked;
    }
}
