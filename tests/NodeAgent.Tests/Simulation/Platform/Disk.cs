namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Models a node's volume.</summary>
internal sealed class Disk(TimeProvider time)
{
    private readonly SortedDictionary<string, DiskFile> _files = new(StringComparer.Ordinal);

    /// <summary>Gets or sets a value indicating whether writes fail. Deleting and moving files still works.</summary>
    public bool IsFull { get; set; }

    /// <summary>Gets or sets the additional time that each flush takes.</summary>
    public int Delay { get; set; }

    public IEnumerable<DiskFile> Files => _files.Values;

    public DiskFile? Find(string path) => _files.GetValueOrDefault(path);

    public IEnumerable<string> GetTree(string path) =>
        _files.Keys.Where(file => path.Length == 0 || file == path || file.StartsWith(path + "/", StringComparison.Ordinal));

    /// <summary>Replaces a file durably, and returns it, or null if the disk is full.</summary>
    public DiskFile? Save(string path, object content) => IsFull ? null : _files[path] = new(time, content);

    public void Delete(string path) => GetTree(path).ToList().ForEach(file => _files.Remove(file));

    public void Move(string path, string target)
    {
        foreach (var file in GetTree(path).ToList())
        {
            _files[target + file[path.Length..]] = _files[file];
            _files.Remove(file);
        }
    }
}

/// <summary>Models a file. Its content is the text that an agent saved, or a server's state.</summary>
internal sealed class DiskFile(TimeProvider time, object content)
{
    private object _flushed = content;

    public object Content { get; private set; } = content;

    public long WriteTime { get; private set; } = time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Changes the content in the page cache, where it survives a crash but not a power failure.</summary>
    public void Write(object next) => (Content, WriteTime) = (next, time.GetUtcNow().ToUnixTimeSeconds());

    public void Flush() => _flushed = Content;

    public void LosePower() => Content = _flushed;
}
