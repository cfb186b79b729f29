namespace RaftNode.Backups.Stores;

/// <summary>A place for named bytes. Names have <c>/</c> between their folders. Failures are the exceptions of its own client.</summary>
internal interface IObjectStore : IDisposable
{
    /// <summary>Stores an object durably. It appears as a whole or not at all.</summary>
    Task PutAsync(string name, byte[] bytes, CancellationToken token);

    Task<byte[]> GetAsync(string name, CancellationToken token);

    /// <summary>Returns the whole names of all objects below a folder, which is empty or ends with <c>/</c>.</summary>
    IAsyncEnumerable<string> ListAsync(string folder, CancellationToken token);

    /// <summary>Removes an object, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken token);
}
