using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>
/// Pauses client writes on masters that are to become replicas, until it is disposed of. A write acknowledged between the check of such a
/// node and its REPLICAOF would be wiped. The new replica refuses paused writes with READONLY, which means that nothing was applied.
/// Replicas are not paused: they take no writes, and would lose their place in the replication stream.
/// </summary>
internal sealed class WritePause : IAsyncDisposable
{
    /// <summary>The time that the looks and the changes may take in all: with nodes that answer it is some milliseconds.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The time for which writes are held beyond that, for a REPLICAOF that was sent at the limit; then nodes let them through by
    /// themselves.
    /// </summary>
    private static readonly TimeSpan Margin = AdministeredNodes.CommandTimeout;

    private readonly AdministeredNodes _nodes;
    private readonly Deadline _deadline = new(TimeProvider.System, Limit);
    private readonly List<RedisEndpoint> _held = [];

    private WritePause(AdministeredNodes nodes) => _nodes = nodes;

    /// <summary>Returns when the masters take no writes.</summary>
    /// <exception cref="RedisAdministrationException">A node does not answer, or is older than Redis 6.2.</exception>
    public static async Task<WritePause> BeginAsync(
        AdministeredNodes nodes, IEnumerable<RedisEndpoint> masters, CancellationToken cancellationToken)
    {
        var pause = new WritePause(nodes);
        var command = RedisCommand.Create("CLIENT", "PAUSE", (long)(Limit + Margin).TotalMilliseconds, "WRITE");
        try
        {
            foreach (var master in masters)
            {
                pause._held.Add(master);
                await nodes.RunAsync(master, command, cancellationToken).ConfigureAwait(false);
            }

            return pause;
        }
        catch
        {
            await pause.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Makes sure that no write can have been acknowledged since the node was looked at.</summary>
    /// <exception cref="RedisAdministrationException">A write may have been acknowledged: check the node again.</exception>
    public void RefuseUnlessHeld(RedisEndpoint master)
    {
        if (!_held.Contains(master) || _deadline.HasPassed)
        {
            throw new RedisAdministrationException(
                $"{master} may have taken writes since it was looked at, so it is not made a replica now: it became a master meanwhile, "
                + "or nodes answer slowly. Try again.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var master in _held)
        {
            try
            {
                await _nodes.RunAsync(master, RedisCommand.Create("CLIENT", "UNPAUSE"), CancellationToken.None).ConfigureAwait(false);
            }
            catch (RedisAdministrationException)
            {
                // The pause ends by itself.
            }
        }
    }
}
