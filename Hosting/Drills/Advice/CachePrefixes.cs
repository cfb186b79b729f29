using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Specifies how strongly the evidence supports declaring a key disposable.</summary>
internal enum PrefixSupport
{
    /// <summary>The key behaves like state, or has no prefix.</summary>
    None,

    /// <summary>The key may be a cache entry, but only the user can tell.</summary>
    Doubtful,

    /// <summary>The key behaves like a cache entry.</summary>
    Supported,
}

/// <summary>Holds the prefix that would declare a key disposable, and the evidence against it.</summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="Support">The strength of the evidence.</param>
/// <param name="Reason">A clause that states the objection or doubt, or null if there is none.</param>
internal sealed record PrefixCandidate(string Prefix, PrefixSupport Support, string? Reason = null);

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

    /// <summary>Matches a key whose prefix names a user or a tenant, as in <c>shop:user:*:profile</c>.</summary>
    [GeneratedRegex(
        @"(user|tenant|account|customer|client|org)s?\W?\*.",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex OwnedKey { get; }

    /// <summary>Matches a key that continues after an early identifier, as in <c>shop:*:product</c>.</summary>
    [GeneratedRegex(@"^(v\d:)?[^: ]*:?[^: ]*\*[^: ]*:|:v\*:", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex NestedKey { get; }

    /// <summary>Matches the last word of a key, and the word before it.</summary>
    [GeneratedRegex(@"(?<kind>[A-Za-z]+)(:(?<value>[^:*]+)|[-_](?<value>[A-Za-z]+))$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex LastWords { get; }

    /// <summary>Matches a key segment that contains a space. Such a segment is treated as a variable value, such as a title.</summary>
    [GeneratedRegex("[^:]* [^:]*", RegexOptions.NonBacktracking)]
    private static partial Regex Phrase { get; }

    public static bool IsStateName(string name) => StateWord.IsMatch(WordBoundary.Replace(name, " "));

    /// <summary>Returns the pattern of a key or tag, in which <c>*</c> also replaces the words that are values.</summary>
    public string GetShape(KeyUse key)
    {
        // The last word of product:shirt is a value if GET /products/shirt, GET /products/{name}, or GET /{product} reads the key.
        bool IsRouteValue(string kind, string value) => GetRoutes(key).SelectMany(path => path.Zip(path.Skip(1))).Any(pair =>
            pair.Second.Equals($"{{{kind}}}", StringComparison.OrdinalIgnoreCase)
            || (pair.First.StartsWith(kind, StringComparison.OrdinalIgnoreCase) && (pair.Second == value || pair.Second.StartsWith('{'))));
        var shape = Phrase.Replace(key.NameOrTag, "*");
        return LastWords.Match(shape) is { Success: true, Groups: var words } && IsRouteValue(words["kind"].Value, words["value"].Value)
            ? $"{shape[..words["value"].Index]}*"
            : shape;
    }

    /// <summary>Evaluates the prefix of a key, including all other keys that the prefix would match.</summary>
    public PrefixCandidate Evaluate(KeyUse key)
    {
        var model = keys.FirstOrDefault(filled => IsEvidenceFor(filled, key)) ?? key;
        var (prefix, own) = (GetPrefix(model), Weigh(key));
        var others =
            from other in GetKeys(prefix)
            let evidence = Weigh(other)
            where evidence.Support < own.Support
            select new PrefixCandidate(prefix, evidence.Support, $"the prefix also matches {GetShape(other)}, and {evidence.Reason}");
        return prefix.Length < MinLength
            ? new(prefix, PrefixSupport.None, "the keys start with an identifier, so they have no prefix")
            : others.MinBy(other => other.Support) ?? new(prefix, own.Support, own.Reason);
    }

    /// <summary>Evaluates the prefix of a HybridCache tag. It's supported only if no tagged entry might hold state.</summary>
    /// <param name="tag">The tag.</param>
    /// <param name="own">The keys of the app that removes the tag. The drill doesn't know which of them have it.</param>
    public PrefixCandidate EvaluateTag(KeyUse tag, IEnumerable<KeyUse> own)
    {
        var (prefix, tagged) = (GetPrefix(tag), own.Where(one => one is { Library: RedisLibrary.HybridCache, IsTag: false }).ToList());
        return prefix.Length >= MinLength && !IsStateName(prefix) && tagged.Count > 0 && tagged.Concat(GetKeys(prefix)).All(IsCache)
            ? new(prefix, PrefixSupport.Supported)
            : new(prefix, PrefixSupport.None, "that tag may belong to entries that hold state");
    }

    /// <summary>
    /// Determines whether a key appears to hold state, because of its name or because a request other than a GET writes it.
    /// </summary>
    public bool LooksLikeState(KeyUse key) => IsStateName(key.Name) || FindWriter(key) is not null;

    /// <summary>Returns a request other than a GET that writes a key, or null if there is none.</summary>
    private string? FindWriter(KeyUse key) =>
        dependencies.FirstOrDefault(one => one.Key == key && one.IsInvalidation && !one.Command.Signal.IsDeletion)?.Command.Request;

    /// <summary>Returns the path segments of each request that uses a key.</summary>
    private IEnumerable<string[]> GetRoutes(KeyUse key) =>
        dependencies.Where(one => one.Key == key).Select(one => one.Command.Request.Split(" (")[0].Split('/'));

    /// <summary>Weighs the evidence about one key. The strongest objection comes first.</summary>
    private (PrefixSupport Support, string? Reason) Weigh(KeyUse key)
    {
        var filled = keys.FirstOrDefault(one => IsEvidenceFor(one, key));
        var uses = dependencies.Where(one => one.Key == key).ToList();
        return key switch
        {
            { IsUpdated: true } => (PrefixSupport.None, "the app writes those keys without a miss"),
            _ when FindWriter(key) is { } writer => (PrefixSupport.None, $"{writer} writes those keys"),
            _ when filled is null && uses.Count > 0 && !uses.Exists(one => one.IsInGet) =>
                (PrefixSupport.None, $"{uses[0].Command.Request} uses those keys, and it may change something"),
            { IsMissed: true, IsFilled: false, IsWritten: false } when filled is null =>
                (PrefixSupport.None, "the app stores nothing after a miss"),
            _ when StateWord.Match(WordBoundary.Replace(key.Name, " ")) is { Success: true } word =>
                (PrefixSupport.Doubtful, $"the word '{word.Value}' often names state"),
            _ when filled is null =>
                (PrefixSupport.Doubtful, "the drill didn't see a GET request store more than a flag or a number after a miss"),

            // The drill attributes commands by time, so it can't be sure which of two requests has filled the key.
            _ when uses.Find(one => one.Command.IsAction && one.Command.Request.StartsWith("GET ", StringComparison.Ordinal)) is { } use =>
                (PrefixSupport.Doubtful, $"{use.Command.Request} also uses those keys, and it may change something"),
            _ when OwnedKey.IsMatch(filled.Name) => (PrefixSupport.Doubtful, "the prefix matches all other data of a user or tenant"),
            _ when NestedKey.IsMatch(filled.Name) =>
                (PrefixSupport.Doubtful, "the prefix ends before an identifier, so it can match other keys that the drill didn't see"),
            _ => (PrefixSupport.Supported, null),
        };
    }

    private string GetPrefix(KeyUse key) => GetShape(key).Split('*')[0];

    private IEnumerable<KeyUse> GetKeys(string prefix) => keys.Where(one =>
        one is { IsTag: false, Library: not RedisLibrary.Session } && one.Name.StartsWith(prefix, StringComparison.Ordinal));

    private bool IsCache(KeyUse key) => Weigh(key).Support == PrefixSupport.Supported;

    /// <summary>Determines whether a GET request fills keys that have the same prefix and shape as another key.</summary>
    private bool IsEvidenceFor(KeyUse filled, KeyUse key) => filled is { IsFilled: true, IsTag: false }
        && dependencies.Any(one => one.Key == filled && one.IsInGet)
        && GetPrefix(filled) is { Length: >= MinLength } prefix && key.Name.StartsWith(prefix, StringComparison.Ordinal)
        && Signal.Covers(GetShape(filled), GetShape(key), ':');
}
