using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Finds the key prefixes for which the drill has evidence that they hold only a cache.</summary>
/// <remarks>
/// A key counts as a cache entry if a GET request reads it, and the app writes it only after a miss. This excludes common kinds of state.
/// For example, an app doesn't write a revocation after a miss, it writes a one-time code without a miss, and it reads an idempotency key
/// in a request that isn't a GET.
/// </remarks>
/// <param name="keys">The keys of all apps, because one app can update the keys that another fills.</param>
/// <param name="dependencies">The dependencies of all requests, including those that no fault has affected.</param>
internal sealed partial class CachePrefixes(IReadOnlyList<KeyUse> keys, IReadOnlyList<Dependency> dependencies)
{
    /// <summary>The shortest prefix. A shorter one would also match unrelated keys.</summary>
    private const int MinLength = 2;

    [GeneratedRegex(
        @"session|token|ticket|authentic|authoriz|revo[ck]|(deny|black|block) ?list|idempot|verif|nonce|csrf|secret|throttl|cooldown|mutex"
            + @"|charged|payment|receipt|dedup|data ?protection"
            + @"|(auth|basket|cart|counter|limit)s?\b|\b(sess|lock|lease|count|otp|code|pin|jti|mfa|reset)s?\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex StateWord { get; }

    /// <summary>Matches the boundaries between words that <c>\b</c> doesn't match, as in <c>job_lock</c> and <c>JobLock</c>.</summary>
    [GeneratedRegex("_|(?<=[a-z])(?=[A-Z])", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex WordBoundary { get; }

    /// <summary>
    /// Matches a key whose first variable segment identifies a user or a tenant, as in <c>shop:*:product</c> and
    /// <c>shop:user:*:profile</c>. The prefix of such a key would also match all other data of the users or tenants.
    /// </summary>
    [GeneratedRegex(
        @"^(v\d:)?[^: ]*:?[^: ]*\*[^: ]*:|(user|tenant|account|customer|client|org)s?\W?\*.|:v\*:",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex OwnedKey { get; }

    /// <summary>Matches a key segment that contains a space. Such a segment is treated as a variable value, such as a title.</summary>
    [GeneratedRegex("[^:]* [^:]*", RegexOptions.NonBacktracking)]
    private static partial Regex Phrase { get; }

    public static bool IsStateName(string name) => StateWord.IsMatch(WordBoundary.Replace(name, " "));

    /// <summary>Returns the pattern of a key or tag, in which <c>*</c> also replaces the words that are values.</summary>
    public string GetShape(KeyUse key)
    {
        // The last word of product:shirt is a value if GET /products/shirt or GET /products/{name} reads the key.
        bool IsRouteValue(string kind, string value) => dependencies.Where(one => one.Key == key)
            .Select(one => one.Command.Request.Split('/')).SelectMany(path => path.Zip(path.Skip(1)))
            .Where(pair => pair.First.StartsWith(kind, StringComparison.OrdinalIgnoreCase))
            .Any(pair => pair.Second == value || pair.Second.StartsWith('{'));
        var shape = Phrase.Replace(key.NameOrTag, "*");
        return shape.Split(':') is [.., { Length: > 0 } kind, var last] && !last.Contains('*') && IsRouteValue(kind, last)
            ? $"{shape[..^last.Length]}*"
            : shape;
    }

    /// <summary>Returns the prefix to declare for a key, or null if there is no evidence that the prefix is safe.</summary>
    public string? Find(KeyUse key) => keys.Where(filled => IsEvidenceFor(filled, key)).Select(GetPrefix)
        .FirstOrDefault(prefix => GetKeys(prefix).All(IsCache));

    /// <summary>Returns the prefix to declare for a HybridCache tag, or null if a tagged entry might hold state.</summary>
    /// <param name="tag">The tag.</param>
    /// <param name="own">The keys of the app that removes the tag. The drill doesn't know which of them have it.</param>
    public string? FindForTag(KeyUse tag, IEnumerable<KeyUse> own)
    {
        var (prefix, tagged) = (GetPrefix(tag), own.Where(one => one is { Library: RedisLibrary.HybridCache, IsTag: false }).ToList());
        return prefix.Length >= MinLength && !IsStateName(prefix) && tagged.Count > 0 && tagged.Concat(GetKeys(prefix)).All(IsCache)
            ? prefix
            : null;
    }

    /// <summary>
    /// Determines whether a key appears to hold state, because of its name or because a request other than a GET writes it.
    /// </summary>
    public bool LooksLikeState(KeyUse key) =>
        IsStateName(key.Name) || dependencies.Any(one => one.Key == key && one.IsInvalidation && !one.Command.Signal.IsDeletion);

    private string GetPrefix(KeyUse key) => GetShape(key).Split('*')[0];

    private IEnumerable<KeyUse> GetKeys(string prefix) => keys.Where(one =>
        one is { IsTag: false, Library: not RedisLibrary.Session } && one.Name.StartsWith(prefix, StringComparison.Ordinal));

    private bool IsCache(KeyUse key) => !key.IsUpdated && !LooksLikeState(key) && keys.Any(filled => IsEvidenceFor(filled, key));

    /// <summary>Determines whether a GET request fills keys that have the same prefix and shape as another key.</summary>
    private bool IsEvidenceFor(KeyUse filled, KeyUse key) => filled is { IsFilled: true, IsTag: false } && !OwnedKey.IsMatch(filled.Name)
        && dependencies.Any(one => one.Key == filled && one.IsInGet)
        && GetPrefix(filled) is { Length: >= MinLength } prefix && key.Name.StartsWith(prefix, StringComparison.Ordinal)
        && Signal.Covers(GetShape(filled), GetShape(key), ':');
}
