using System.Runtime.CompilerServices;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Slots;

namespace RedisTopologies.Testing;

/// <summary>A Redis topology of real servers that a test breaks, mends and watches.</summary>
public sealed class TestTopology
{
    /// <summary>The commands that make another node the master; a topology has one of them.</summary>
    private static readonly string[] FailoverCommands = ["fail-over", "transfer-leader"];

    private readonly TestApplication _application;

    internal TestTopology(TestApplication application, RedisTopologyResource resource, string connectionString)
    {
        _application = application;
        Resource = resource;
        ConnectionString = connectionString;
        Nodes = [.. resource.Nodes.Select(node => new TestNode(application, this, node))];
    }

    /// <summary>The topology in Aspire's application model.</summary>
    public RedisTopologyResource Resource { get; }

    /// <summary>Such as <c>cache</c>.</summary>
    public string Name => Resource.Name;

    /// <summary>The connection string for RedisLib and StackExchange.Redis: <c>host:port,host:port,password=...</c></summary>
    public string ConnectionString { get; }

    /// <summary>The options of a connection of RedisLib. They also trust a certificate that was made for this run.</summary>
    public RedisOptions Options => RedisConnectionString.Parse(Resource.Mode, ConnectionString) with { Name = Name, Tls = Resource.Tls };

    /// <summary>The servers that hold data, then the sentinels, each in the order of their names.</summary>
    public IReadOnlyList<TestNode> Nodes { get; }

    /// <summary>The nodes that take writes now: several in a cluster, elsewhere one, and none until a lost master is replaced.</summary>
    public IReadOnlyList<TestNode> Masters => [.. Nodes.Where(node => node.IsMaster)];

    /// <summary>Whether every node is up and in its role.</summary>
    public bool IsHealthy => _application.StateOf(Resource)?.HealthStatus == HealthStatus.Healthy;

    /// <summary>Whether every key has a master.</summary>
    public bool IsServing => Masters.Sum(master => master.Slots) >= HashSlot.Count;

    /// <summary>The node of a name, such as <c>cache-1</c>.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public TestNode Node(string name) => Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw new ArgumentException($"{Name} has no node '{name}'. It has: {string.Join(", ", Nodes)}.", nameof(name));

    /// <summary>The node that takes the writes of a key. Waits until there is one.</summary>
    /// <param name="key">Matters only to a cluster, whose masters share the keys.</param>
    public async Task<TestNode> MasterAsync(string key = "")
    {
        TestNode? master = null;
        await _application.WaitUntilAsync(
            $"{Name} has a master", () => (master = Masters.FirstOrDefault(node => node.Serves(key))) is not null).ConfigureAwait(false);
        return master!;
    }

    /// <summary>Kills the master, and returns when another node has taken over.</summary>
    /// <exception cref="NotSupportedException">The topology has no automatic failover.</exception>
    public Task KillMasterAsync() => KillMasterAsync(key: "");

    /// <summary>Kills the master of a key, and returns when another node has taken over.</summary>
    /// <inheritdoc cref="KillMasterAsync()" path="/exception"/>
    public Task KillMasterAsync(string key) => LoseMasterAsync(key, master => master.KillAsync());

    /// <summary>Freezes the master, and returns when another node has taken over.</summary>
    /// <inheritdoc cref="KillMasterAsync()" path="/exception"/>
    public Task PauseMasterAsync() => PauseMasterAsync(key: "");

    /// <summary>Freezes the master of a key, and returns when another node has taken over.</summary>
    /// <inheritdoc cref="KillMasterAsync()" path="/exception"/>
    public Task PauseMasterAsync(string key) => LoseMasterAsync(key, master => master.PauseAsync());

    /// <summary>Makes another node the master, as before maintenance, and returns when every node has its new role.</summary>
    /// <exception cref="NotSupportedException">The topology has a single server.</exception>
    public Task FailOverAsync() => Array.Find(FailoverCommands, command => TestApplication.HasCommand(Resource, command)) is { } command
        ? _application.ExecuteAsync(Resource, command)
        : throw new NotSupportedException($"{Name} has no node that could take over: add a topology with replicas.");

    /// <summary>Brings all nodes back, whatever was done to them, and returns when the topology is healthy.</summary>
    public async Task RecoverAsync()
    {
        // Sentinels come last: they take a master that is not up within a second for lost.
        foreach (var nodes in Nodes.Where(node => node.Role is not null).ToLookup(node => node.Resource.IsSentinel)
            .OrderBy(nodes => nodes.Key))
        {
            await Task.WhenAll(nodes.Select(node => node.RecoverAsync())).ConfigureAwait(false);
        }

        await WaitUntilHealthyAsync().ConfigureAwait(false);
    }

    /// <summary>Waits until every node is up and in its role.</summary>
    /// <exception cref="TimeoutException">
    /// That took longer than a minute; the message has the <see cref="TestApplication.Report"/>.
    /// </exception>
    public Task WaitUntilHealthyAsync() => WaitUntilAsync(topology => topology.IsHealthy);

    /// <summary>Waits until a condition holds, such as <c>cache =&gt; cache.Node("cache-1").Role == "replica"</c>.</summary>
    /// <param name="condition">The condition, which is looked at whenever something changes.</param>
    /// <param name="within">The time in which it has to hold; a minute unless set.</param>
    /// <param name="text">The compiler's copy of the condition, for the message.</param>
    /// <exception cref="TimeoutException">
    /// The condition did not hold in time; the message has the <see cref="TestApplication.Report"/>.
    /// </exception>
    public Task WaitUntilAsync(
        Func<TestTopology, bool> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        ArgumentNullException.ThrowIfNull(condition);
        return _application.WaitUntilAsync($"{Name}: {text}", () => condition(this), within);
    }

    private async Task LoseMasterAsync(string key, Func<TestNode, Task> lose)
    {
        // A test that promoted a replica in the operator's place would end an outage that lasts in production.
        if (Resource.Mode == RedisMode.MasterReplica)
        {
            throw new NotSupportedException(
                $"No node takes over in {Name} by itself when its master is gone. Kill or pause the master ({nameof(MasterAsync)}), "
                + $"and promote a replica as an operator would ({nameof(FailOverAsync)}).");
        }

        await lose(await MasterAsync(key).ConfigureAwait(false)).ConfigureAwait(false);
        await WaitUntilAsync(topology => topology.IsServing).ConfigureAwait(false);
    }
}
