using System.Text;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Network.Protocol;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Tracks a sample of an app's <c>IDistributedCache</c> keys, to find out which of them the app writes after a miss.</summary>
/// <remarks>
/// Complete keys are held only in memory, and the timeline stores only their patterns. Callers must hold the lock of the app's
/// <see cref="AppTraffic"/>.
/// </remarks>
internal sealed partial class CacheEntries
{
    /// <summary>The maximum number of tracked keys, in total and for one pattern.</summary>
    private static readonly (int Total, int PerPattern) MaxKeys = (1000, 32);

    private const int MaxKeyBytes = 1024;

    /// <summary>The first byte of a saved ASP.NET Core session, which is the version of its format.</summary>
    private const byte SessionFormat = 2;

    /// <summary>The offset of the payload's length in a HybridCache entry, and the number of bytes after the payload.</summary>
    private static readonly (int Length, int Trailer) HybridLayout = (13, 2);

    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly KeyPatterns _names = new() { KeepsVersions = true };

    /// <summary>Gets or sets a value indicating whether a fault has begun. From then on, a write can follow a read that failed.</summary>
    public bool HasFault { get; set; }

    /// <summary>
    /// Matches a value that is a single short token, such as a flag, a number, or a code. Such a value is more likely to be state than
    /// cached data.
    /// </summary>
    [GeneratedRegex("""^"?[\w+/=.:-]{0,64}"?$""", RegexOptions.NonBacktracking)]
    private static partial Regex Placeholder { get; }

    /// <summary>Records a command of Microsoft's Redis cache. For a read, returns the entry to update when the reply arrives.</summary>
    public Entry? OnRequest(string command, string pattern, RespStrings arguments)
    {
        var key = arguments.Next();
        if (command == "HGET" && arguments.Next().SequenceEqual("data"u8))
        {
            // HybridCache reads the data with a separate command.
            _entries.GetValueOrDefault(GetText(key))?.IsHybrid = true;
        }

        if (command is not ("HMGET" or "HMSET" or "HSET") || !arguments.Next().SequenceEqual("absexp"u8)
            || Find(GetText(key), pattern) is not { } entry)
        {
            return null;
        }

        // The session middleware either refreshes its key, with a read that omits the data field, or writes its own format.
        var isRefresh = arguments.Remaining == 1;
        var value = arguments.After(4);
        entry.IsSession |= (isRefresh || value is [SessionFormat, ..]) && KeyPatterns.EndsWithGuid(key);
        if (command == "HMGET")
        {
            return entry;
        }

        OnWrite(entry, value);
        if (pattern.Contains(KeyUse.TagMarker, StringComparison.Ordinal))
        {
            // After a tag is removed, HybridCache finds the old entry in Redis, rejects it, and loads the value again.
            _entries.Values.Where(one => one is { IsHybrid: true, OpenMisses: 0 }).ToList().ForEach(one => one.OpenMisses = 1);
        }

        return null;
    }

    /// <summary>Determines whether a key is a HybridCache entry that the app writes only after a miss.</summary>
    public bool IsReloadable(ReadOnlySpan<byte> key) =>
        _entries.GetValueOrDefault(GetText(key)) is { IsHybrid: true, IsUpdated: false, Pattern: var pattern }
        && !pattern.Contains(KeyUse.TagMarker, StringComparison.Ordinal);

    /// <summary>Returns what the app has done with each group of keys.</summary>
    /// <param name="instanceNames">The <c>InstanceName</c> of each of the app's caches.</param>
    public KeyUse[] Describe(IEnumerable<string> instanceNames)
    {
        string GetName(string key) => _names.Get(Encoding.UTF8.GetBytes(
            key[instanceNames.Where(name => key.StartsWith(name, StringComparison.Ordinal)).Append("").Max(name => name.Length)..]));
        return
        [
            .. from pair in _entries
               group pair.Value by (pair.Value.Pattern, Name: GetName(pair.Key)) into same
               let library = same.Any(one => one.IsHybrid) || same.Key.Name.Contains(KeyUse.TagMarker) ? RedisLibrary.HybridCache
                   : same.Any(one => one.IsSession) && !same.Any(one => one.IsFilled) ? RedisLibrary.Session
                   : RedisLibrary.DistributedCache
               select new KeyUse(same.Key.Pattern, same.Key.Name, library, same.Any(one => one.IsFilled), same.Any(one => one.IsUpdated))
               {
                   IsMissed = same.Any(one => one.OpenMisses > 0),
                   IsWritten = same.Any(one => one.IsWritten),
               },
        ];
    }

    private static string GetText(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[..Math.Min(key.Length, MaxKeyBytes)]);

    private static bool IsHybrid(ReadOnlySpan<byte> value) => value is [3, 1, ..] && value.Length > HybridLayout.Length;

    private static bool HasData(ReadOnlySpan<byte> value)
    {
        // Extract the payload of a HybridCache entry if its length is below 128, and so is encoded in one byte. A longer payload can't be a
        // placeholder.
        if (IsHybrid(value) && value[HybridLayout.Length] is < 128 and var length && length + HybridLayout.Trailer < value.Length)
        {
            value = value[^(length + HybridLayout.Trailer)..^HybridLayout.Trailer];
        }

        return !Placeholder.IsMatch(AppTraffic.GetText(value));
    }

    private void OnWrite(Entry entry, ReadOnlySpan<byte> value)
    {
        entry.IsWritten = true;
        entry.IsHybrid |= IsHybrid(value);
        entry.IsFilled |= entry.OpenMisses > 0 && value is not [SessionFormat, ..] && HasData(value);
        entry.IsUpdated |= entry.OpenMisses == 0 && !HasFault;
        entry.OpenMisses = Math.Max(entry.OpenMisses - 1, 0);
    }

    private Entry? Find(string text, string pattern)
    {
        if (!_entries.ContainsKey(text) && _entries.Count < MaxKeys.Total && _counts.GetValueOrDefault(pattern) < MaxKeys.PerPattern)
        {
            _counts[pattern] = _counts.GetValueOrDefault(pattern) + 1;
            _entries[text] = new(pattern);
        }

        return _entries.GetValueOrDefault(text);
    }

    /// <summary>Holds the history of one key.</summary>
    internal sealed record Entry(string Pattern)
    {
        /// <summary>Gets or sets the number of misses that no write has followed yet. Overlapping requests each miss and fill.</summary>
        public int OpenMisses { get; set; }

        public bool IsSession { get; set; }

        public bool IsHybrid { get; set; }

        public bool IsWritten { get; set; }

        public bool IsFilled { get; set; }

        public bool IsUpdated { get; set; }
    }
}
