using RaftNode.Persistence.Files;

namespace RaftNode.Backups.Stores;

/// <summary>Objects as files. The folder is made only within an existing one, since a missing parent may be an unmounted volume.</summary>
internal sealed class FolderStore(string root) : IObjectStore
{
    /// <summary>Objects lie two folders deep. A mistaken path such as <c>/</c> is not searched any further.</summary>
    private static readonly EnumerationOptions Search = new() { RecurseSubdirectories = true, MaxRecursionDepth = 2 };

    public Task PutAsync(string name, byte[] bytes, CancellationToken token)
    {
        Put(Path.Combine(root, name), bytes);
        return Task.CompletedTask;
    }

    public Task<byte[]> GetAsync(string name, CancellationToken token) => File.ReadAllBytesAsync(Path.Combine(root, name), token);

    public IAsyncEnumerable<string> ListAsync(string folder, CancellationToken token)
    {
        RequireParent();
        var path = Path.Combine(root, folder);

        // The search skips unreadable folders such as lost+found. The first call fails if this one is unreadable itself.
        var files = Directory.Exists(path) && Directory.GetDirectories(path).Length > 0 ? Directory.EnumerateFiles(path, "*", Search) : [];
        return files.Select(file => Path.GetRelativePath(root, file).Replace(Path.DirectorySeparatorChar, '/')).ToAsyncEnumerable();
    }

    public Task DeleteAsync(string name, CancellationToken token)
    {
        DataFiles.Delete(Path.Combine(root, name));
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        // No file stays open.
    }

    private static void Create(DirectoryInfo folder)
    {
        if (folder is { Exists: false, Parent: { } parent })
        {
            Create(parent);
            folder.Create();
            FolderSync.Flush(parent.FullName);
        }
    }

    private void Put(string path, byte[] bytes)
    {
        RequireParent();
        Create(Directory.GetParent(path)!);
        using var file = new AtomicFile(path, $"{Guid.NewGuid():n}.tmp");
        file.Stream.Write(bytes);
        file.Commit();
    }

    private void RequireParent()
    {
        if (Directory.GetParent(root) is { Exists: false } parent)
        {
            throw new IOException($"The folder {parent.FullName} does not exist");
        }
    }
}
