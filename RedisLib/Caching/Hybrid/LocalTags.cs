namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Tracks tag removals in this process so that they invalidate local-only entries even while Redis is down. A tag is tracked only while an
/// entry or computation references it. This class is not thread-safe.
/// </summary>
internal sealed class LocalTags
{
    /// <summary>The minimum number of tracked tags at which unreferenced tags are pruned.</summary>
    private const int MinPruneCount = 1024;

    private readonly Dictionary<string, WeakReference<LocalTag>> _tags = [];
    private int _pruneCount = MinPruneCount;

    public LocalTag Get(string key)
    {
        if (_tags.TryGetValue(key, out var reference) && reference.TryGetTarget(out var tag))
        {
            return tag;
        }

        if (_tags.Count >= _pruneCount)
        {
            foreach (var (unused, _) in _tags.Where(pair => !pair.Value.TryGetTarget(out _)))
            {
                _tags.Remove(unused);
            }

            _pruneCount = Math.Max(MinPruneCount, 2 * _tags.Count);
        }

        _tags[key] = new(tag = new LocalTag());
        return tag;
    }

    public void Remove(string key)
    {
        if (_tags.Remove(key, out var reference) && reference.TryGetTarget(out var tag))
        {
            tag.IsRemoved = true;
        }
    }
}

/// <summary>Represents a tag in this process, from its first use until it is removed.</summary>
internal sealed class LocalTag
{
    public bool IsRemoved { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
}
