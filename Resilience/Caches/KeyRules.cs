namespace RedisTopologies.Resilience.Caches;

/// <summary>Applies the app's declarations to the keys and HybridCache tags of one cache.</summary>
/// <param name="options">The declarations.</param>
/// <param name="isWholeCache">Whether the app has declared the whole cache disposable.</param>
/// <param name="hasSessions">Whether the app uses ASP.NET Core session state, whose keys are GUIDs.</param>
/// <param name="onVeto">Receives the word that exempted a key from a declaration of the whole cache.</param>
internal sealed class KeyRules(RedisResilienceOptions options, bool isWholeCache, bool hasSessions, Action<string> onVeto)
{
    private readonly string[] _prefixes = [.. options.CacheKeyPrefixes];
    private readonly string[] _words = [.. options.StateKeyWords];

    public bool DeclaresAnything => isWholeCache || _prefixes.Length > 0;

    public bool IsDisposable(string? key) => key is not null && TagMarkers.GetTag(key) is null && (HasPrefix(key)
        ? !IsGuid(key)
        : isWholeCache && !(hasSessions && IsGuid(key)) && !HasStateWord(key));

    private static bool IsGuid(string key) => key.Length == 36 && Guid.TryParseExact(key, "D", out _);

    /// <summary>Returns whether a state word is only a part of "author", "block", or "clock".</summary>
    private static bool IsOtherWord(string key, int index, string word) => word switch
    {
        "auth" => key.AsSpan(index + word.Length) is ['o', 'r', .. var rest] && rest is not ['i', ..],
        "lock" => index > 0 && key[index] == 'l' && char.ToLowerInvariant(key[index - 1]) is 'b' or 'c',
        _ => false,
    };

    private bool HasPrefix(string key)
    {
        foreach (var prefix in _prefixes)
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }

    private bool HasStateWord(string key)
    {
        foreach (var word in _words)
        {
            for (var index = 0; (index = key.IndexOf(word, index, StringComparison.OrdinalIgnoreCase)) >= 0; index++)
            {
                if (!IsOtherWord(key, index, word))
                {
                    onVeto(word);
                    return true;
                }
            }
        }

        return false;
    }
}
