using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>Pauses client writes on masters that are about to become replicas, until this object is disposed.</summary>
/// <remarks>
/// Without the pause, a write acknowledged between the data loss check and <c>REPLICAOF</c> would be lost. Paused writes later fail with
/// <c>READONLY</c> and are not applied. Replicas are not paused, because they don't accept writes and would lose their position in the
/// replication stream.
/// </remarks>
internal sealed class WritePause : IAsyncDisposable
{
    /// <summary>
    /// The total time allowed for checking and reconfiguring the nodes. With responsive nodes, this takes a few milliseconds.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The extra pause time that covers a <c>REPLICAOF</c> command sent just before the time limit. After that, the pause expires on its
    /// own.
    /// </summary>
    private static readonly TimeSpan Margin = AdministeredNodes.CommandTimeout;

    private readonly AdministeredNodes _nodes;
    private readonly Deadline _deadline = new(TimeProvider.System, Limit);
    private readonly HashSet<RedisEndpoint> _paused = [];

    private WritePause(AdministeredNodes nodes) => _nodes = nodes;

    /// <summary>Pauses writes on the given masters.</summary>
    /// <exception cref="RedisAdministrationException">A node didn't respond or is older than Redis 6.2.</exception>
    public static async Task<WritePause> BeginAsync(
        AdministeredNodes nodes, IEnumerable<RedisEndpoint> masters, CancellationToken cancellationToken)
    {
        var pause = new WritePause(nodes);
        try
        {
            foreach (var master in masters)
            {
                await pause.ExtendAsync(master, Limit + Margin, cancellationToken).ConfigureAwait(false);
            }

            return pause;
        }
        catch
        {
            await pause.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Pauses writes on a master, or extends its pause.</summary>
    /// <exception cref="RedisAdministrationException">The master rejected the command or didn't respond.</exception>
    public async Task ExtendAsync(RedisEndpoint master, TimeSpan duration, CancellationToken cancellationToken)
    {
        _paused.Add(master);
        try
        {
            await _nodes.RunAsync(master, CreateCommand(duration), cancellationToken).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure) when (failure.InnerException is RedisServerException rejection)
        {
            throw new RedisAdministrationException(
                $"{failure.Message.TrimEnd('.')}. The node keeps its role, because a primary that steps down without pausing writes can "
                + "lose them. If CLIENT PAUSE is denied or renamed, allow it and try again.",
                rejection);
        }
    }

    /// <summary>Pauses writes on a master, or extends its pause. Errors are ignored.</summary>
    public async Task TryExtendAsync(RedisEndpoint master, TimeSpan duration)
    {
        _paused.Add(master);
        _ = await _nodes.TrySendAsync(master, CreateCommand(duration), CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Throws unless writes on the master have been paused continuously since it was checked.</summary>
    /// <exception cref="RedisAdministrationException">The master may have accepted writes and must be checked again.</exception>
    public void ThrowIfNotPaused(RedisEndpoint master)
    {
        if (!_paused.Contains(master) || _deadline.HasPassed)
        {
            throw new RedisAdministrationException(
                $"{master} was not made a replica because it may have accepted writes since it was checked. "
                + "Either it just became a primary, or the nodes are responding slowly. Try again.");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var master in _paused)
        {
            try
            {
                await _nodes.RunAsync(master, RedisCommand.Create("CLIENT", "UNPAUSE"), CancellationToken.None).ConfigureAwait(false);
            }
            catch (RedisAdministrationException)
            {
                // Ignore the failure. The pause expires on its own.
            }
        }
    }

    private static RedisCommand CreateCommand(TimeSpan duration) =>
        RedisCommand.Create("CLIENT", "PAUSE", (long)duration.TotalMilliseconds, "WRITE");
}
