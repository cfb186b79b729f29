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

/// <summary>A container of Azure Blob Storage. No other type names the client package, so it is loaded only for this store.</summary>
internal sealed class AzureStore : IObjectStore
{
    private const string Account = "AZURE_STORAGE_ACCOUNT";
    private const string Endpoint = "AZURE_STORAGE_SERVICE_ENDPOINT";
    private const string TokenScope = "https://storage.azure.com/.default";

    /// <summary>A restore retries transient failures, and still reports a persistent failure within seconds.</summary>
    private const int Retries = 2;

    /// <summary>The client parses a whole page of a listing in memory, and its default is 5,000 blobs.</summary>
    private const int PageSize = 1000;

    private readonly BlobContainerClient _container;
    private readonly TokenCredential? _identity;

    public AzureStore(string container, StoreVariables variables)
    {
        // Emulators and some regions reject the client's newest version of the protocol.
        var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03) { Retry = { MaxRetries = Retries } };
        if (variables.Find(StoreVariables.ConnectionString) is { } connectionString)
        {
            _container = Parse(
                () => new BlobContainerClient(connectionString, container, options),
                $"{StoreVariables.ConnectionString} is not the connection string of a storage account");
            return;
        }

        var url = UrlOf(container, variables);
        if (variables.Find(StoreVariables.AccountKey) is { } key)
        {
            var sharedKey = Parse(
                () => new StorageSharedKeyCredential(variables.Require(Account), key),
                $"{StoreVariables.AccountKey} is not the key of a storage account");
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

    public string? DetailOf(Exception problem) => problem switch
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
        catch (RequestFailedException problem) when (problem.ErrorCode is "BlobImmutableDueToPolicy" or "BlobImmutableDueToLegalHold")
        {
            // An earlier attempt has stored the blob, but its response was lost. Verification checks the content.
        }
    }

    public async Task<Stream?> OpenReadAsync(string name, CancellationToken token)
    {
        try
        {
            return (await _container.GetBlobClient(name).DownloadStreamingAsync(cancellationToken: token)).Value.Content;
        }
        catch (RequestFailedException problem) when (problem.ErrorCode is "BlobNotFound")
        {
            return null;
        }
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken token) =>
        _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, folder, token).AsPages(pageSizeHint: PageSize)
            .SelectMany(page => page.Values.Select(blob => new StoredObject(blob.Name, blob.Properties.LastModified)));

    public Task DeleteAsync(string name, CancellationToken token) => _container.DeleteBlobIfExistsAsync(name, cancellationToken: token);

    public void Dispose()
    {
        // The client shares its connections with the process.
    }

    private static TokenCredential CreateIdentity(StoreVariables variables)
    {
        // An authority that the operator has named needs no confirmation from the public cloud, which may be unreachable.
        var options = new DefaultAzureCredentialOptions { DisableInstanceDiscovery = variables.Find("AZURE_AUTHORITY_HOST") is not null };
        if (variables.Find("AZURE_POD_IDENTITY_AUTHORITY_HOST") is null)
        {
            return new DefaultAzureCredential(options);
        }

        // The default chain's probe recognizes a metadata service only at its standard address.
        var id = variables.Find("AZURE_CLIENT_ID") is { } client
            ? ManagedIdentityId.FromUserAssignedClientId(client)
            : ManagedIdentityId.SystemAssigned;
        return new ChainedTokenCredential(new DefaultAzureCredential(options), new ManagedIdentityCredential(id));
    }

    private static Uri UrlOf(string container, StoreVariables variables)
    {
        var service = variables.FindUrl(Endpoint) ?? variables.Find(Account) switch
        {
            null => throw new IOException($"Set the environment variable {StoreVariables.ConnectionString}, {Account} or {Endpoint}"),
            var account when account.All(char.IsAsciiLetterOrDigit) => $"https://{account}.blob.core.windows.net",
            _ => throw new IOException($"{Account} must be the name of a storage account. Put a URL in {Endpoint}"),
        };
        return new Uri($"{service.TrimEnd('/')}/{container}");
    }

    /// <summary>Replaces the client's parsing error, which may quote the secret.</summary>
    private static T Parse<T>(Func<T> parse, string error)
    {
        try
        {
            return parse();
        }
        catch (Exception problem) when (problem is FormatException or ArgumentException)
        {
            // The exception is thrown below, without the original as its cause.
        }

        throw new IOException(error);
    }
}
