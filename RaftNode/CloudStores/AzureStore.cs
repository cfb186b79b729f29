using System.Security.Authentication;
using Azure;
using Azure.Core;
using Azure.Identity;
using Azure.Storage;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Azure.Storage.Blobs.Specialized;
using RaftNode.Backups.Stores;

namespace RaftNode.CloudStores;

/// <summary>
/// Stores backup objects in an Azure Blob Storage container. No other type references the Azure SDK, so the SDK is loaded only when this
/// store is used.
/// </summary>
internal sealed class AzureStore : IObjectStore
{
    private const string Account = "AZURE_STORAGE_ACCOUNT";
    private const string Endpoint = "AZURE_STORAGE_SERVICE_ENDPOINT";
    private const string TokenScope = "https://storage.azure.com/.default";

    /// <summary>
    /// The maximum number of retries per request. A restore recovers from transient failures but still reports a persistent failure within
    /// seconds.
    /// </summary>
    private const int Retries = 2;

    /// <summary>
    /// The number of blobs per listing page. The client parses an entire page in memory, so this is lower than the default of 5,000.
    /// </summary>
    private const int PageSize = 1000;

    private readonly BlobContainerClient _container;
    private readonly TokenCredential? _identity;

    public AzureStore(string container, StoreVariables variables)
    {
        // Pin the service version, because emulators and some regions reject the newest version that the client supports.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03) { Retry = { MaxRetries = Retries } };
        if (variables.Find(StoreVariables.ConnectionString) is { } connectionString)
        {
            _container = Parse(
                () => new BlobContainerClient(connectionString, container, options),
                $"{StoreVariables.ConnectionString} is not a valid storage account connection string");
            return;
        }

        var url = GetContainerUrl(container, variables);
        if (variables.Find(StoreVariables.AccountKey) is { } key)
        {
            var sharedKey = Parse(
                () => new StorageSharedKeyCredential(variables.Require(Account), key),
                $"{StoreVariables.AccountKey} is not a valid storage account key");
            _container = new BlobContainerClient(url, sharedKey, options);
        }
        else if (variables.Find(StoreVariables.SasToken) is { } signature)
        {
            _container = new BlobContainerClient(url, new AzureSasCredential(signature), options);
        }
        else
        {
            _identity = url.Scheme == Uri.UriSchemeHttps
                ? CreateIdentity(variables)
                : throw new IOException($"{Endpoint} must be an https:// address, because access tokens are sent only over TLS");
            _container = new BlobContainerClient(url, _identity, options);
        }
    }

    public async Task AuthenticateAsync(CancellationToken token)
    {
        if (_identity is not null)
        {
            await _identity.GetTokenAsync(new TokenRequestContext([TokenScope]), token);
        }
    }

    public string? GetErrorDetail(Exception exception) => exception switch
    {
        RequestFailedException { Status: > 0 } failed => $"HTTP {failed.Status} {failed.ErrorCode}",
        AuthenticationException => "for a private CA, add its certificate to the system's trust store or set SSL_CERT_FILE",
        _ => null,
    };

    public async Task PutAsync(string name, ArraySegment<byte> bytes, CancellationToken token)
    {
        using var content = new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false);
        try
        {
            await _container.GetBlockBlobClient(name).UploadAsync(content, new BlobUploadOptions(), token);
        }
        catch (RequestFailedException exception) when (exception.ErrorCode is "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold")
        {
            // An earlier attempt stored the blob, but the response was lost. Verification checks the content later.
        }
    }

    public async Task<Stream?> OpenReadAsync(string name, CancellationToken token)
    {
        try
        {
            return (await _container.GetBlobClient(name).DownloadStreamingAsync(cancellationToken: token)).Value.Content;
        }
        catch (RequestFailedException exception) when (exception.ErrorCode is "BlobNotFound")
        {
            return null;
        }
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken token) =>
        _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix, token).AsPages(pageSizeHint: PageSize)
            .SelectMany(page => page.Values.Select(blob => new StoredObject(blob.Name, blob.Properties.LastModified)));

    public Task DeleteAsync(string name, CancellationToken token) => _container.DeleteBlobIfExistsAsync(name, cancellationToken: token);

    public void Dispose()
    {
        // There is nothing to dispose, because the client uses a process-wide connection pool.
    }

    private static TokenCredential CreateIdentity(StoreVariables variables)
    {
        // Skip instance discovery for an explicitly configured authority, because discovery uses the public cloud, which may be
        // unreachable.
        var options = new DefaultAzureCredentialOptions { DisableInstanceDiscovery = variables.Find("AZURE_AUTHORITY_HOST") is not null };
        if (variables.Find("AZURE_POD_IDENTITY_AUTHORITY_HOST") is null)
        {
            return new DefaultAzureCredential(options);
        }

        // Add managed identity explicitly, because the default chain detects the metadata service only at its standard address.
        var id = variables.Find("AZURE_CLIENT_ID") is { } client
            ? ManagedIdentityId.FromUserAssignedClientId(client)
            : ManagedIdentityId.SystemAssigned;
        return new ChainedTokenCredential(new DefaultAzureCredential(options), new ManagedIdentityCredential(id));
    }

    private static Uri GetContainerUrl(string container, StoreVariables variables)
    {
        var service = variables.FindUrl(Endpoint) ?? variables.Find(Account) switch
        {
            null => throw new IOException($"Set the environment variable {StoreVariables.ConnectionString}, {Account} or {Endpoint}"),
            var account when account.All(char.IsAsciiLetterOrDigit) => $"https://{account}.blob.core.windows.net",
            _ => throw new IOException($"{Account} must be a storage account name. To specify a URL, set {Endpoint}"),
        };
        return new Uri($"{service.TrimEnd('/')}/{container}");
    }

    /// <summary>
    /// Runs a parser and replaces its exception with the specified error, because the original message can contain the secret.
    /// </summary>
    private static T Parse<T>(Func<T> parse, string error)
    {
        try
        {
            return parse();
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            // A new exception is thrown below, deliberately without the original as its inner exception.
        }

        throw new IOException(error);
    }
}
