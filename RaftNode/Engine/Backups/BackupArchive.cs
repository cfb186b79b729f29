using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Backups;

/// <summary>
/// Reads and writes the backups at a storage location. Requests to a cloud store have a timeout, and failures are thrown as
/// <see cref="BackupException"/>.
/// </summary>
internal sealed class BackupArchive(StoreLocation location, StoreVariables variables, CloudStoreFactory? cloudStores) : IDisposable
{
    /// <summary>
    /// The timeout for one page of a listing or for uploading an object of the usual size. It allows transfer rates as low as 70 KB/s.
    /// </summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The timeout for a download. It is long because the size isn't known in advance, and a single log entry can be a gigabyte.
    /// </summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(10);

    private readonly IObjectStore _store = Open(location, variables, cloudStores);

    /// <inheritdoc cref="IObjectStore.AuthenticateAsync"/>
    public Task AuthenticateAsync() => CallAsync("access", CallTimeout, limit => _store.AuthenticateAsync(limit.Token));

    /// <summary>
    /// Invokes a callback for each object of a Raft group, or of all groups if <paramref name="group"/> is null. The listing isn't buffered
    /// in memory.
    /// </summary>
    public Task ListAsync(string? group, Action<StoredObject> found) => CallAsync("list", CallTimeout, async limit =>
    {
        await foreach (var one in _store.ListAsync(group is null ? location.Prefix : $"{location.Prefix}{group}/", limit.Token))
        {
            found(one with { Name = one.Name[location.Prefix.Length..] });
            limit.CancelAfter(CallTimeout);
        }
    });

    /// <summary>Appends a checksum to the content and uploads the object.</summary>
    public Task WriteAsync(string name, MemoryStream content) => CallAsync(
        "write to",
        CallTimeout * Math.Max(1, content.Length / BackupObject.TargetBytes),
        limit => _store.PutAsync(location.Prefix + name, ObjectCodec.Seal(name, content), limit.Token));

    /// <summary>Downloads an object and verifies its checksum without keeping the content. Returns the length of the content.</summary>
    public Task<long> VerifyAsync(string name) => CopyAsync(name, Stream.Null);

    /// <summary>Downloads an object and returns its verified content. The content is valid until the buffer is reused.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(string name, ObjectBuffer buffer)
    {
        var content = buffer.Reset();
        var length = await CopyAsync(name, content);
        return content.GetBuffer().AsMemory(0, (int)length);
    }

    /// <summary>Downloads a log object and returns its entries. The entries are valid until the buffer is reused.</summary>
    public async Task<List<LogEntry>> ReadAsync(string group, LogRange range, ObjectBuffer buffer) =>
        ObjectCodec.Decode(range, await ReadAsync(range.GetName(group), buffer));

    public Task DeleteAsync(string name) =>
        CallAsync($"delete {name} from", CallTimeout, limit => _store.DeleteAsync(location.Prefix + name, limit.Token));

    public void Dispose() => _store.Dispose();

    private static IObjectStore Open(StoreLocation location, StoreVariables variables, CloudStoreFactory? cloudStores)
    {
        try
        {
            return location.Open(variables, cloudStores);
        }
        catch (Exception exception)
        {
            throw new BackupException($"Failed to open the backup at {location}: {StoreErrors.Describe(exception, variables)}");
        }
    }

    private async Task<long> CopyAsync(string name, Stream content)
    {
        (bool Exists, long? Length) result = default;
        await CallAsync($"read {name} from", ReadTimeout, async limit =>
        {
            await using var source = await _store.OpenReadAsync(location.Prefix + name, limit.Token);
            result = source is null ? default : (true, await ObjectCodec.OpenAsync(name, source, content, limit.Token));
        });
        var damage = result.Exists ? "is corrupt or was renamed (checksum mismatch)" : "is missing";
        return result.Length ?? throw new BackupException($"The object {name} {damage}") { IsCorruption = true };
    }

    private async Task CallAsync(string operation, TimeSpan timeout, Func<CancellationTokenSource, Task> call)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            await call(limit);
        }
        catch (Exception exception) when (exception is not BackupException)
        {
            // Catch all exceptions, because each cloud SDK has its own exception types and this library doesn't reference the SDKs.
            var reason = limit.IsCancellationRequested
                ? $"No response within {timeout.TotalSeconds} s"
                : StoreErrors.Describe(exception, variables, _store);
            throw new BackupException($"Failed to {operation} the backup at {location}: {reason}");
        }
    }
}
