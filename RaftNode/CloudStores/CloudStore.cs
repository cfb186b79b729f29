using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>Creates the S3 and Azure Blob Storage clients for backups.</summary>
internal static class CloudStore
{
    /// <inheritdoc cref="CloudStoreFactory"/>
    public static IObjectStore Open(StoreLocation location, StoreVariables variables) =>
        location.Scheme == "s3" ? new S3Store(location.Root, variables) : new AzureStore(location.Root, variables);
}
