using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;

namespace RaftNode.Backups.Stores;

/// <summary>A container of Azure Blob Storage. No other type names the client package, so it is loaded only for this store.</summary>
internal sealed class AzureStore : IObjectStore
{
    /// <summary>A restore survives a hiccup, and a failure is still reported within seconds.</summary>
    private const int Retries = 2;

    private readonly BlobContainerClient _container;

    public AzureStore(string container, StoreVariables variables)
    {
        // Emulators and some regions refuse the client's newest version of the protocol.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03) { Retry = { MaxRetries = Retries } };
        try
        {
            _container = new BlobContainerClient(variables.Require(StoreVariables.ConnectionString), container, options);
        }
        catch (Exception problem) when (problem is FormatException or ArgumentException)
        {
            throw new IOException($"{StoreVariables.ConnectionString} is not the connection string of a storage account", problem);
        }
    }

    public Task PutAsync(string name, byte[] bytes, CancellationToken token) =>
        _container.GetBlobClient(name).UploadAsync(new BinaryData(bytes), overwrite: true, token);

    public async Task<byte[]> GetAsync(string name, CancellationToken token) =>
        (await _container.GetBlobClient(name).DownloadContentAsync(token)).Value.Content.ToArray();

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken token) =>
        _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, folder, token).Select(blob => blob.Name);

    public Task DeleteAsync(string name, CancellationToken token) => _container.DeleteBlobIfExistsAsync(name, cancellationToken: token);

    public void Dispose()
    {
        // The client shares its connections with the process.
    }
}
