using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;
using RaftNode.Raft.Log;

namespace RaftNode.Backups;

/// <summary>The backups at a location. Each call has a timeout, and each failure is a <see cref="BackupException"/>.</summary>
internal sealed class Archive(StoreLocation location, StoreVariables variables) : IDisposable
{
    /// <summary>The time for a page of names, or for an object of the usual size: enough at 70 KB a second.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The time for a download, whose size is unknown before: a single entry may have a gigabyte.</summary>
    private static readonly TimeSpan ReadPatience = TimeSpan.FromMinutes(10);

    private readonly IObjectStore _store = Open(location, variables);

    /// <summary>Returns the names of a group's objects, or of all objects for null.</summary>
    public async Task<List<string>> ListAsync(string? group)
    {
        var names = new List<string>();
        await CallAsync("listed", Patience, async limit =>
        {
            await foreach (var name in _store.ListAsync(group is null ? location.Prefix : $"{location.Prefix}{group}/", limit.Token))
            {
                names.Add(name[location.Prefix.Length..]);
                limit.CancelAfter(Patience);
            }
        });
        return names;
    }

    public Task WriteAsync(string name, byte[] content) => CallAsync(
        "written",
        Patience * Math.Max(1, content.Length / BackupObject.FullBytes),
        limit => _store.PutAsync(location.Prefix + name, ObjectCodec.Seal(name, content), limit.Token));

    public async Task<ReadOnlyMemory<byte>> ReadAsync(string name)
    {
        byte[] bytes = [];
        await CallAsync($"read at {name}", ReadPatience, async limit => bytes = await _store.GetAsync(location.Prefix + name, limit.Token));
        return ObjectCodec.Open(name, bytes);
    }

    public async Task<List<LogEntry>> ReadAsync(string group, LogRange range) =>
        ObjectCodec.Decode(range, await ReadAsync(range.NameIn(group)));

    public Task DeleteAsync(string name) =>
        CallAsync("rid of old objects", Patience, limit => _store.DeleteAsync(location.Prefix + name, limit.Token));

    public void Dispose() => _store.Dispose();

    private static IObjectStore Open(StoreLocation location, StoreVariables variables)
    {
        try
        {
            return location.Open(variables);
        }
        catch (Exception problem)
        {
            throw new BackupException($"The backup at {location} cannot be opened: {Describe(problem, variables)}");
        }
    }

    /// <summary>Only the first line counts: Azure's client appends the whole response.</summary>
    private static string Describe(Exception problem, StoreVariables variables) =>
        variables.Redact((problem is AggregateException { InnerException: { } first } ? first : problem).Message).Split('\r', '\n')[0];

    private async Task CallAsync(string done, TimeSpan patience, Func<CancellationTokenSource, Task> call)
    {
        using var limit = new CancellationTokenSource(patience);
        try
        {
            await call(limit);
        }
        catch (Exception problem)
        {
            // Naming the clients' exception types here would load their packages for a folder too.
            var reason = limit.IsCancellationRequested ? $"No answer within {patience.TotalSeconds} s" : Describe(problem, variables);
            throw new BackupException($"The backup at {location} cannot be {done}: {reason}");
        }
    }
}
