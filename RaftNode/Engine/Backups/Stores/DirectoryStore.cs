using RaftNode.Backups.Layout;
using RaftNode.Persistence.Files;

namespace RaftNode.Backups.Stores;

/// <summary>
/// Stores backup objects as files in a directory. The directory is created only if its parent exists, because a missing parent can indicate
/// an unmounted volume.
/// </summary>
internal sealed class DirectoryStore(string root) : IObjectStore
{
    /// <summary>
    /// The options for listing objects, which are one level below their group's directory. An unreadable directory causes an error instead
    /// of looking like an empty backup.
    /// </summary>
    private static readonly EnumerationOptions Search =
        new() { RecurseSubdirectories = true, MaxRecursionDepth = 1, IgnoreInaccessible = false };

    public Task PutAsync(string name, ArraySegment<byte> bytes, CancellationToken token)
    {
        Put(Path.Combine(root, name), bytes);
        return Task.CompletedTask;
    }

    public Task<Stream?> OpenReadAsync(string name, CancellationToken token)
    {
        try
        {
            return Task.FromResult<Stream?>(
                new FileStream(Path.Combine(root, name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete, bufferSize: 0));
        }
        catch (FileNotFoundException)
        {
            return Task.FromResult<Stream?>(null);
        }
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string prefix, CancellationToken token)
    {
        RequireParent();
        return (
            from directory in GetGroupDirectories()
            where prefix.Length == 0 || prefix == $"{directory.Name}/"
            from file in directory.EnumerateFiles("*", Search)
            let name = Path.GetRelativePath(root, file.FullName).Replace(Path.DirectorySeparatorChar, '/')
            select new StoredObject(name, new DateTimeOffset(file.LastWriteTimeUtc))).ToAsyncEnumerable();
    }

    public Task DeleteAsync(string name, CancellationToken token)
    {
        DataFiles.Delete(Path.Combine(root, name));
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        // There are no open files to close.
    }

    private static void Create(DirectoryInfo folder)
    {
        if (folder is { Exists: false, Parent: { } parent })
        {
            Create(parent);
            folder.Create();
            DirectorySync.Flush(parent.FullName);
        }
    }

    /// <summary>Returns the directories of the Raft groups. Other directories, such as lost+found, are never searched.</summary>
    private DirectoryInfo[] GetGroupDirectories()
    {
        try
        {
            return Array.FindAll(new DirectoryInfo(root).GetDirectories(), directory => BackupObject.IsGroupId(directory.Name));
        }
        catch (DirectoryNotFoundException) when (!File.Exists(root))
        {
            return [];
        }
        catch (DirectoryNotFoundException exception)
        {
            throw new IOException($"{root} is a file, not a directory", exception);
        }
    }

    private void Put(string path, ReadOnlySpan<byte> bytes)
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
            throw new IOException($"The directory {parent.FullName} does not exist");
        }
    }
}
