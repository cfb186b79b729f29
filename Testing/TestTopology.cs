using System.Runtime.CompilerServices;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Slots;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Testing;

/// <summary>
/// Represents a running Redis topology under test. Use it to inject faults, recover from them, and observe the topology's state.
/// </summary>
public sealed partial class TestTopology
{
    /// <summary>The names of the resource commands that trigger a manual failover. A topology supports at most one of them.</summary>
    private static readonly string[] FailoverCommands = ["fail-over", "transfer-leader"];

    private readonly TestApplication _application;

    internal TestTopology(TestApplication application, RedisTopologyResource resource, string connectionString)
    {
        _application = application;
        Resource = resource;
        ConnectionString = connectionString;
        Runner = new FaultRunner(application.Application.Services, resource);
        Nodes = [.. resource.Nodes.Select(node => new TestNode(application, this, node))];
    }

    /// <summary>Gets the topology's resource in the Aspire application model.</summary>
    public RedisTopologyResource Resource { get; }

    /// <summary>Gets the name of the topology, such as <c>cache</c>.</summary>
    public string Name => Resource.Name;

    /// <summary>
    /// Gets a connection string for RedisLib or StackExchange.Redis, in the form <c>host:port,host:port,password=...</c>.
    /// </summary>
    public string ConnectionString { get; }

    /// <summary>
    /// Gets the RedisLib options for connecting to the topology. The options trust any TLS certificate that was generated for this run.
    /// </summary>
    public RedisOptions Options => RedisConnectionString.Parse(Resource.Mode, ConnectionString) with { Name = Name, Tls = Resource.Tls };

    /// <summary>Gets the data nodes followed by the sentinels, each ordered by name.</summary>
    public IReadOnlyList<TestNode> Nodes { get; }

    /// <summary>
    /// Gets the nodes that currently accept writes. A cluster has several primaries and other topologies have one. A primary that has
    /// failed, is partitioned, or has been replaced is not included.
    /// </summary>
    public IReadOnlyList<TestNode> Primaries => [.. Nodes.Where(node => node.IsPrimary)];

    /// <summary>Gets a value indicating whether every node is running and has its expected role.</summary>
    public bool IsHealthy => _application.GetState(Resource)?.HealthStatus == HealthStatus.Healthy;

    /// <summary>Gets a value indicating whether every hash slot has an available primary.</summary>
    public bool IsServing => Primaries.Sum(primary => primary.Slots) >= HashSlot.Count;

    internal FaultRunner Runner { get; }

    /// <summary>Returns the node with the specified name, such as <c>cache-1</c>.</summary>
    /// <exception cref="ArgumentException">The topology has no node with that name.</exception>
    public TestNode Node(string name) => Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw new ArgumentException($"{Name} has no node '{name}'. Available nodes: {string.Join(", ", Nodes)}.", nameof(name));

    /// <summary>Waits until the specified key has a primary, and returns that node.</summary>
    /// <param name="key">The key. It matters only in a cluster, where keys are sharded across primaries.</param>
    public async Task<TestNode> PrimaryAsync(string key = "")
    {
        TestNode? primary = null;
        await _application.WaitUntilAsync(
            $"{Name} has a primary",
            () => (primary = Primaries.FirstOrDefault(node => node.Serves(key))) is not null).ConfigureAwait(false);
        return primary!;
    }

    /// <summary>Kills the primary and waits until another node has taken over.</summary>
    /// <exception cref="NotSupportedException">The topology doesn't support automatic failover.</exception>
    public Task KillPrimaryAsync() => KillPrimaryAsync(key: "");

    /// <summary>Kills the primary that owns the specified key and waits until another node has taken over.</summary>
    /// <inheritdoc cref="KillPrimaryAsync()" path="/exception"/>
    public Task KillPrimaryAsync(string key) => FailPrimaryAsync(key, primary => primary.KillAsync());

    /// <summary>Pauses the primary and waits until another node has taken over.</summary>
    /// <inheritdoc cref="KillPrimaryAsync()" path="/exception"/>
    public Task PausePrimaryAsync() => PausePrimaryAsync(key: "");

    /// <summary>Pauses the primary that owns the specified key and waits until another node has taken over.</summary>
    /// <inheritdoc cref="KillPrimaryAsync()" path="/exception"/>
    public Task PausePrimaryAsync(string key) => FailPrimaryAsync(key, primary => primary.PauseAsync());

    /// <summary>Performs a manual failover, as for planned maintenance, and waits until every node has its new role.</summary>
    /// <exception cref="NotSupportedException">The topology has only one server.</exception>
    public Task FailOverAsync() => Array.Find(FailoverCommands, command => TestApplication.HasCommand(Resource, command)) is { } command
        ? _application.ExecuteAsync(Resource, command)
        : throw new NotSupportedException($"{Name} has no replica to fail over to. Use a topology that has replicas.");

    /// <summary>Recovers all nodes from any injected faults and waits until the topology is healthy.</summary>
    public async Task RecoverAsync()
    {
        if (TestApplication.HasCommand(Resource, "heal"))
        {
            await _application.ExecuteAsync(Resource, "heal").ConfigureAwait(false);
        }

        // Recover the sentinels last, because they mark a primary as down if it doesn't respond within down-after-milliseconds.
        foreach (var nodes in Nodes.Where(node => node.Role is not null).ToLookup(node => node.Resource.IsSentinel)
            .OrderBy(nodes => nodes.Key))
        {
            await Task.WhenAll(nodes.Select(node => node.EndFaultsAsync())).ConfigureAwait(false);
        }

        // Demote only now, because a deposed primary needs a running primary to synchronize with.
        foreach (var node in Runner.DeposedPrimaries)
        {
            await Runner.DemoteIfDeposedAsync(node).ConfigureAwait(false);
        }

        await WaitUntilAsync(topology => topology.IsHealthy).ConfigureAwait(false);
    }

    /// <summary>Waits until every node is running and has its expected role.</summary>
    /// <exception cref="TimeoutException">
    /// The topology didn't become healthy within one minute. The message includes the <see cref="TestApplication.Report"/>.
    /// </exception>
    /// <exception cref="DistributedApplicationException">A service has exited unexpectedly.</exception>
    public Task WaitUntilHealthyAsync() => _application.GuardAsync(
        token => _application.WaitUntilAsync($"{Name} is healthy", () => IsHealthy, within: null, token), CancellationToken.None);

    /// <summary>Waits until a condition is true, such as <c>cache =&gt; cache.Node("cache-1").Role == "replica"</c>.</summary>
    /// <param name="condition">The condition, which is evaluated whenever a resource changes.</param>
    /// <param name="within">The timeout. The default is one minute.</param>
    /// <param name="text">The source text of the condition, supplied by the compiler and used in the timeout message.</param>
    /// <exception cref="TimeoutException">
    /// The condition wasn't met in time. The message includes the <see cref="TestApplication.Report"/>.
    /// </exception>
    public Task WaitUntilAsync(
        Func<TestTopology, bool> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        return _application.WaitUntilAsync($"{Name}: {text}", () => condition(this), within);
    }

    private async Task FailPrimaryAsync(string key, Func<TestNode, Task> fault)
    {
        // Don't promote a replica automatically. In production, this outage lasts until an operator intervenes, and a test shouldn't hide
        // that.
        if (Resource.Mode == RedisMode.MasterReplica)
        {
            throw new NotSupportedException(
                $"{Name} doesn't support automatic failover. Kill or pause the node returned by {nameof(PrimaryAsync)}, "
                + $"then call {nameof(FailOverAsync)} to promote a replica.");
        }

        await fault(await PrimaryAsync(key).ConfigureAwait(false)).ConfigureAwait(false);
        await WaitUntilAsync(topology => topology.IsServing).ConfigureAwait(false);
    }
}
