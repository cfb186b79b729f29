namespace RedisTopologies.Testing;

/// <summary><content>Contains the methods that resize the topology.</content></summary>
public sealed partial class TestTopology
{
    /// <summary>
    /// Gets the message of the last resize that a method of this class completed, or <see langword="null"/> if there is none. If data may
    /// have been lost, for example in a failover or an eviction, the message contains <c>Warning:</c> followed by the details.
    /// </summary>
    public string? LastResizeMessage { get; private set; }

    /// <summary>Starts a spare node and waits until it has a copy of the data. Declare spare nodes with <c>WithSpareNodes</c>.</summary>
    /// <param name="cancellationToken">A token to cancel the resize. Changes that were already made aren't undone.</param>
    /// <exception cref="NotSupportedException">The topology doesn't support this change.</exception>
    /// <exception cref="InvalidOperationException">The resize was rejected or failed. The message contains the reason.</exception>
    public Task AddReplicaAsync(CancellationToken cancellationToken = default) => ResizeAsync("add-replica", null, cancellationToken);

    /// <summary>Removes a node and stops it. If the node is a primary, a replica takes over first.</summary>
    /// <param name="node">The node to remove, or <see langword="null"/> to remove the last replica.</param>
    /// <param name="cancellationToken">A token to cancel the resize. Changes that were already made aren't undone.</param>
    /// <inheritdoc cref="AddReplicaAsync" path="/exception"/>
    public Task RemoveReplicaAsync(TestNode? node = null, CancellationToken cancellationToken = default) =>
        ResizeAsync("remove-replica", node, cancellationToken);

    /// <summary>Starts spare nodes as a new shard of a cluster, and waits until it has an equal share of the slots.</summary>
    /// <inheritdoc cref="AddReplicaAsync" path="/param|/exception"/>
    public Task AddShardAsync(CancellationToken cancellationToken = default) => ResizeAsync("add-shard", null, cancellationToken);

    /// <summary>Moves the slots of a cluster's shard to the other shards, and stops its nodes.</summary>
    /// <param name="node">Any node of the shard, or <see langword="null"/> to remove the last shard.</param>
    /// <param name="cancellationToken">A token to cancel the resize. Changes that were already made aren't undone.</param>
    /// <inheritdoc cref="AddReplicaAsync" path="/exception"/>
    public Task RemoveShardAsync(TestNode? node = null, CancellationToken cancellationToken = default) =>
        ResizeAsync("remove-shard", node, cancellationToken);

    /// <summary>Divides the slots and replicas of a cluster evenly among its shards.</summary>
    /// <inheritdoc cref="AddReplicaAsync" path="/param|/exception"/>
    public Task RebalanceAsync(CancellationToken cancellationToken = default) => ResizeAsync("rebalance", null, cancellationToken);

    private Task ResizeAsync(string command, TestNode? node, CancellationToken cancellationToken) =>
        TestApplication.HasCommand(Resource, command)
            ? RunResizeAsync(command, node, cancellationToken)
            : throw new NotSupportedException(
                $"{Name} doesn't support '{command}'. Only a cluster has shards, and a single node needs WithSpareNodes to get a replica.");

    private async Task RunResizeAsync(string command, TestNode? node, CancellationToken cancellationToken) =>
        LastResizeMessage = await _application.ExecuteAsync(Resource, command, node, cancellationToken).ConfigureAwait(false);
}
