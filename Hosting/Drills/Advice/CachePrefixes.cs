using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Finds the key prefixes of one app for which the drill has evidence that they hold only a cache.</summary>
/// <remarks>
/// The evidence is that a GET request reads a key, and that the app fills the key after a miss and writes it at no other time. A revoked
/// token isn't filled, a one-time code is written without a miss, and an idempotency key belongs to a request that isn't a GET.
/// </remarks>
/// <param name="keys">All keys that the app has used.</param>
/// <param name="dependencies">The app's part in all requests, including those that no fault has affected.</param>
internal sealed partial class CachePrefixes(IReadOnlyList<KeyUse> keys, IReadOnlyList<Dependency> dependencies)
{
    /// <summary>The shortest prefix. A shorter one would also match unrelated keys.</summary>
    private const int MinLength = 2;

    /// <summary>Matches names that suggest state, and namespaces such as <c>user:*:</c> that usually hold state too.</summary>
    [GeneratedRegex(
        @"sess|\block|token|ticket|auth(\b|[^o]|ori)|limit|cart|basket|count(er|\b)|revo[ck]|(deny|black|block)_?list|otp|code|nonce"
            + @"|idempot|verif|reset|csrf|secret|DataProtection|^(user|tenant|account|customer)\W?\*.",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex StateName { get; }

    /// <summary>Matches a segment with a space, which is a value rather than a name.</summary>
    [GeneratedRegex("[^:]* [^:]*", RegexOptions.NonBacktracking)]
    private static partial Regex Phrase { get; }

    public static bool IsStateName(string name) => StateName.IsMatch(name);

    /// <summary>Returns the pattern of a key or tag as a report shows it.</summary>
    public static string GetShape(KeyUse key) => Phrase.Replace(key.NameOrTag, "*");

    /// <summary>Returns the prefix to declare for a key or tag, or null if there is no evidence that the prefix is safe.</summary>
    public string? Find(KeyUse key)
    {
        // Removing a tag invalidates each entry that has it, and the drill doesn't know which entries those are.
        var prefix = GetShape(key).Split('*')[0];
        var tagged = keys.Where(one => one is { Library: RedisLibrary.HybridCache, IsTag: false });
        var hasEvidence = key.IsTag ? !IsStateName(prefix) && tagged.Any() && tagged.All(IsCache) : IsCache(key);
        var covered = keys.Where(one => one is { IsTag: false, Library: not RedisLibrary.Session })
            .Where(one => one.Name.StartsWith(prefix, StringComparison.Ordinal));
        return hasEvidence && prefix.Length >= MinLength && covered.All(IsCache) ? prefix : null;
    }

    /// <summary>Determines whether keys aren't state, and have the same shape as keys that a GET request fills.</summary>
    private bool IsCache(KeyUse key) => !IsState(key) && keys.Any(filled => filled.IsFilled && !IsState(filled)
        && dependencies.Any(one => one.Key == filled && one.IsInGet) && Signal.Covers(GetShape(filled), GetShape(key), ':'));

    private bool IsState(KeyUse key) => key.IsUpdated || key.IsTag || key.Library == RedisLibrary.Session || IsStateName(key.Name)
        || dependencies.Any(one => one.Key == key && one is { IsInGet: false, Command.Signal.Command: "HMSET" or "HSET" });
}
