namespace RedisLib.Administration;

/// <summary>
/// Notifies StackExchange.Redis clients of a new master. Their connections stay open during a failover, so without a notification their
/// writes could fail until the next periodic role check, which runs once a minute by default.
/// </summary>
/// <remarks>
/// A client ignores the notification while it's already refreshing its topology. A MOVED reply or a lost connection starts such a refresh,
/// which doesn't read the roles. The notification is therefore repeated until that refresh is likely to have finished.
/// </remarks>
internal static class FailoverAnnouncement
{
    /// <summary>The delay before the first repetition. It doubles each time, up to <see cref="MaxInterval"/>.</summary>
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The longest delay between repetitions. Repeated MOVED replies leave only a second between two refreshes.</summary>
    private static readonly TimeSpan MaxInterval = TimeSpan.FromMilliseconds(800);

    /// <summary>
    /// How long to repeat the notification if clients keep their connections. Such clients refresh the roles within milliseconds.
    /// </summary>
    private static readonly TimeSpan RepeatDuration = TimeSpan.FromSeconds(1);

    /// <summary>How long to repeat the notification if clients must reconnect. Their default connect timeout is 5 seconds.</summary>
    private static readonly TimeSpan RepeatDurationWithReconnect = TimeSpan.FromSeconds(7);

    /// <summary>Publishes to the channel that tells StackExchange.Redis clients to refresh the roles of all nodes.</summary>
    private static readonly RedisCommand Publish = RedisCommand.Create("PUBLISH", "__Booksleeve_MasterChanged", "*");

    /// <summary>Publishes the notification, and then repeats it in the background for a few seconds.</summary>
    public static async Task PublishAsync(AdministeredNodes nodes, RedisEndpoint primary, CancellationToken cancellationToken)
    {
        try
        {
            await nodes.RunAsync(primary, Publish, cancellationToken).ConfigureAwait(false);
            _ = RepeatAsync(nodes, primary);
        }
        catch (RedisAdministrationException)
        {
            // The failover must complete even if the ACL user doesn't have permission to publish.
        }
    }

    /// <summary>Determines whether clients have to reconnect. They do if a node is down, and after every Sentinel failover.</summary>
    private static bool MustClientsReconnect(AdministeredNodes nodes) =>
        !nodes.DataConnections.All(node => node.IsConnected) || nodes.Sentinels.Count > 0;

    private static async Task RepeatAsync(AdministeredNodes nodes, RedisEndpoint primary)
    {
        // Use a separate connection. If the next failover pauses writes, PUBLISH blocks and would delay the administrator's commands.
        var pool = nodes.CreatePool(AdministeredNodes.CommandTimeout);
        await using (pool.ConfigureAwait(false))
        {
            try
            {
                var connection = pool.Get(primary);
                await connection.WaitUntilConnectedAsync(CancellationToken.None).ConfigureAwait(false);
                var (elapsed, interval) = (TimeSpan.Zero, FirstInterval);
                while (elapsed < (MustClientsReconnect(nodes) ? RepeatDurationWithReconnect : RepeatDuration))
                {
                    await Task.Delay(interval, CancellationToken.None).ConfigureAwait(false);
                    await connection.ExecuteAsync(Publish, CancellationToken.None).ConfigureAwait(false);
                    elapsed += interval;
                    interval = interval * 2 < MaxInterval ? interval * 2 : MaxInterval;
                }
            }
            catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
            {
                // The new master is no longer available, or the administrator has been disposed.
            }
        }
    }
}
