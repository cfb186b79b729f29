namespace RedisTopologies.Resilience.Caches;

/// <summary>Distinguishes cache entries, which can be deleted safely, from state such as sessions.</summary>
internal sealed class KeyRules(RedisResilienceOptions options)
{
    private readonly string[] _prefixes = [.. options.CacheKeyPrefixes.OrderByDescending(prefix => prefix.Length)];
    private readonly string[] _words = [.. options.StateKeyWords];

    public bool HasPrefixes => _prefixes.Length > 0;

    public static bool IsTagMarker(string key) => key.StartsWith(HybridCacheBackend.MarkerPrefix, StringComparison.Ordinal);

    /// <summary>Returns whether an IDistributedCache key fails open. Tag markers and session keys (GUIDs) never do.</summary>
    public bool IsDistributedEntry(string key) =>
        MatchPrefix(key) is > 0 and var length && !IsState(key, length) && !IsTagMarker(key) && !Guid.TryParseExact(key, "D", out _);

    public bool IsHybridEntry(string key) => IsTagMarker(key) || !IsState(key, MatchPrefix(key));

    /// <summary>Returns whether a word can begin or end at an index, as in "auth:session" and "UserSession".</summary>
    private static bool IsBoundary(string key, int index) => index == 0 || index == key.Length
        || !char.IsLetter(key[index - 1]) || !char.IsLetter(key[index]) || (char.IsLower(key[index - 1]) && char.IsUpper(key[index]));

    private int MatchPrefix(string key)
    {
        foreach (var prefix in _prefixes)
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
            {
                return prefix.Length;
            }
        }

        return 0;
    }

    private bool IsState(string key, int start)
    {
        foreach (var word in _words)
        {
            for (var index = start; (index = key.IndexOf(word, index, StringComparison.OrdinalIgnoreCase)) >= 0; index++)
            {
                var end = index + word.Length;
                if (IsBoundary(key, index) && (IsBoundary(key, end) || (key[end] is 's' or 'S' && IsBoundary(key, end + 1))))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
