namespace RedisLib.Administration;

/// <summary>
/// Notifies StackExchange.Redis clients of a new master. Their connections stay open during a failover, so without a notification their
/// writes could fail until the next periodic role check, which runs once a minute by default.
/// </summary>
internal static class FailoverAnnouncement
{
    /// <summary>The pub/sub channel that tells StackExchange.Redis clients to refresh the roles of all nodes.</summary>
    private const string ConfigurationChannel = "__Booksleeve_MasterChanged";

    public static async Task PublishAsync(AdministeredNodes nodes, RedisEndpoint primary, CancellationToken cancellationToken)
    {
        try
        {
            await nodes.RunAsync(primary, RedisCommand.Create("PUBLISH", ConfigurationChannel, "*"), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RedisAdministrationException)
        {
            // The failover must complete even if the ACL user doesn't have permission to publish.
        }
    }
}
