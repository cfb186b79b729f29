namespace RedisLib.Administration;

/// <summary>
/// Announces a new primary to StackExchange.Redis clients. Their connections survive a failover, so their writes could otherwise fail until
/// their next periodic role check, which by default is up to a minute away.
/// </summary>
internal static class FailoverAnnouncement
{
    /// <summary>The channel on which a message makes StackExchange.Redis reload the roles of all nodes.</summary>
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
            // The failover must complete even if this user isn't allowed to publish.
        }
    }
}
