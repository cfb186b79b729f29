namespace RaftNode.Backups.Stores;

/// <summary>Represents an object in a listing, with its last modification time by the store's clock if the store reports one.</summary>
internal readonly record struct StoredObject(string Name, DateTimeOffset? Modified);

/// <summary>
/// Represents an object store, such as an S3 bucket or a directory. Object names use <c>/</c> as the path separator. Methods throw the
/// exceptions of the underlying client.
/// </summary>
internal interface IObjectStore : IDisposable
{
    /// <summary>Gets the secrets that the client obtained at run time, which must be redacted from error messages.</summary>
    IEnumerable<string?> Secrets => [];

    /// <summary>Obtains credentials from the credential chain, if the store uses one. The store itself isn't contacted.</summary>
    Task AuthenticateAsync(CancellationToken token) => Task.CompletedTask;

    /// <summary>Returns additional details from a client exception, such as an error code, or null if there are none.</summary>
    string? GetErrorDetail(Exception exception) => null;

    /// <summary>Stores an object atomically and durably.</summary>
    Task PutAsync(string name, ArraySegment<byte> bytes, CancellationToken token);

    /// <summary>Opens a stream to download an object. Returns null if the object doesn't exist.</summary>
    Task<Stream?> OpenReadAsync(string name, CancellationToken token);

    /// <summary>Lists all objects under a prefix by their full names. The prefix is either empty or ends with <c>/</c>.</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken token);

    /// <summary>Deletes an object if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken token);
}
