namespace RaftNode.Backups.Stores;

/// <summary>An object in a listing, with the time of its last change by the store's clock, if the store reports it.</summary>
internal readonly record struct StoredObject(string Name, DateTimeOffset? Modified);

/// <summary>A place for named bytes. Names have <c>/</c> between their folders. Failures are the exceptions of its own client.</summary>
internal interface IObjectStore : IDisposable
{
    /// <summary>The secrets that the client has obtained at run time, which errors must not contain.</summary>
    IEnumerable<string?> Secrets => [];

    /// <summary>Obtains credentials from a credential chain, if the store uses one. The store itself is not contacted.</summary>
    Task AuthenticateAsync(CancellationToken token) => Task.CompletedTask;

    /// <summary>Returns what the client's exception knows beyond its message, such as an error code, or null.</summary>
    string? DetailOf(Exception problem) => null;

    /// <summary>Stores an object durably. It appears as a whole or not at all.</summary>
    Task PutAsync(string name, ArraySegment<byte> bytes, CancellationToken token);

    /// <summary>Starts a download. Returns null if the object does not exist.</summary>
    Task<Stream?> OpenReadAsync(string name, CancellationToken token);

    /// <summary>Returns all objects, with their full names, below a folder, which is empty or ends with <c>/</c>.</summary>
    IAsyncEnumerable<StoredObject> ListAsync(string folder, CancellationToken token);

    /// <summary>Removes an object, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken token);
}
