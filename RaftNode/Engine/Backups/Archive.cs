using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Backups;

/// <summary>The backups at a location. Each call has a timeout, and each failure is a <see cref="BackupException"/>.</summary>
internal sealed class Archive(StoreLocation location, StoreVariables variables, CloudStoreFactory? cloudStores) : IDisposable
{
    /// <summary>The timeout for a page of names, or for an object of the usual size: enough at 70 KB a second.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The timeout for a download, whose size is not known in advance: a single entry can be a gigabyte.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(10);

    private readonly IObjectStore _store = Open(location, variables, cloudStores);

    /// <inheritdoc cref="IObjectStore.AuthenticateAsync"/>
    public Task AuthenticateAsync() => CallAsync("accessed", CallTimeout, limit => _store.AuthenticateAsync(limit.Token));

    /// <summary>Passes each object of a group, or of all groups for null, to a callback. The names are not kept in memory.</summary>
    public Task ListAsync(string? group, Action<StoredObject> found) => CallAsync("listed", CallTimeout, async limit =>
    {
        await foreach (var one in _store.ListAsync(group is null ? location.Prefix : $"{location.Prefix}{group}/", limit.Token))
        {
            found(one with { Name = one.Name[location.Prefix.Length..] });
            limit.CancelAfter(CallTimeout);
        }
    });

    /// <summary>Appends the checksum to the content and stores the object.</summary>
    public Task WriteAsync(string name, MemoryStream content) => CallAsync(
        "written",
        CallTimeout * Math.Max(1, content.Length / BackupObject.FullBytes),
        limit => _store.PutAsync(location.Prefix + name, ObjectCodec.Seal(name, content), limit.Token));

    /// <summary>Reads an object and checks its checksum without keeping its content. Returns the length of the content.</summary>
    public Task<long> VerifyAsync(string name) => CopyAsync(name, Stream.Null);

    /// <summary>Returns the verified content of an object, which is valid until the buffer is reused.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(string name, ObjectBuffer buffer)
    {
        var content = buffer.Reset();
        var length = await CopyAsync(name, content);
        return content.GetBuffer().AsMemory(0, (int)length);
    }

    /// <summary>Returns the entries of a log object, which are valid until the buffer is reused.</summary>
    public async Task<List<LogEntry>> ReadAsync(string group, LogRange range, ObjectBuffer buffer) =>
        ObjectCodec.Decode(range, await ReadAsync(range.NameIn(group), buffer));

    public Task DeleteAsync(string name) =>
        CallAsync($"pruned at {name}", CallTimeout, limit => _store.DeleteAsync(location.Prefix + name, limit.Token));

    public void Dispose() => _store.Dispose();

    private static IObjectStore Open(StoreLocation location, StoreVariables variables, CloudStoreFactory? cloudStores)
    {
        try
        {
            return location.Open(variables, cloudStores);
        }
        catch (Exception problem)
        {
            throw new BackupException($"The backup at {location} cannot be opened: {StoreErrors.Describe(problem, variables)}");
        }
    }

    private async Task<long> CopyAsync(string name, Stream content)
    {
        (bool Exists, long? Length) result = default;
        await CallAsync($"read at {name}", ReadTimeout, async limit =>
        {
            await using var source = await _store.OpenReadAsync(location.Prefix + name, limit.Token);
            result = source is null ? default : (true, await ObjectCodec.OpenAsync(name, source, content, limit.Token));
        });
        var damage = result.Exists ? "is damaged or was renamed: its checksum does not match" : "is missing";
        return result.Length ?? throw new BackupException($"The object {name} {damage}") { IsDamage = true };
    }

    private async Task CallAsync(string operation, TimeSpan timeout, Func<CancellationTokenSource, Task> call)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            await call(limit);
        }
        catch (Exception problem) when (problem is not BackupException)
        {
            // Each cloud SDK has its own exception types, which this library doesn't reference.
            var reason = limit.IsCancellationRequested
                ? $"No response within {timeout.TotalSeconds} s"
                : StoreErrors.Describe(problem, variables, _store);
            throw new BackupException($"The backup at {location} cannot be {operation}: {reason}");
        }
    }
}
