using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Classifies the targets of links. A target is an escaped path with an optional query.</summary>
internal static partial class Targets
{
    /// <summary>The variable that takes the place of a value that may be secret.</summary>
    public const string Hidden = "{{value}}";

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>The timeout of a match, in milliseconds. No pattern backtracks far, so only a stalled machine reaches it.</summary>
    private const int Timeout = 30_000;

    /// <summary>The length from which text that isn't made of words or numbers may be a token.</summary>
    private const int MinTokenLength = 12;

    /// <summary>The length up to which the text of a link can name an action. Longer text is a title or a description.</summary>
    private const int MaxCaptionLength = 24;

    [GeneratedRegex(
        @"\b((log|sign) ?(me )?(out|off)|end ?session|abmelden|d[eé]connexion|cerrar sesi[oó]n|sair\b|uitloggen)|logout|signout",
        Options | RegexOptions.IgnoreCase,
        Timeout)]
    private static partial Regex SignOut { get; }

    /// <summary>Matches verbs that are a reason not to follow a link, even in a caption or within a longer word.</summary>
    [GeneratedRegex(
        @"delete|remove|destroy|flush|purge|invalidate|truncate|unsubscribe|shut ?down|restart|revoke|checkout|recreate|cacheclear"
        + @"|\b(reset|clear(?!ance)|evict|drop(?! ?down)|wipe|(re)?seed|init(?!iativ)|send(?!er)|cancel|approve\b|reject\b|del\b)",
        Options | RegexOptions.IgnoreCase,
        Timeout)]
    private static partial Regex Destructive { get; }

    [GeneratedRegex(
        @"\b(add|create|update|save|set|submit|publish|enqueue|trigger|run|start|stop|kill|crash|exit|quit"
        + @"|migrate|import|sync|enable|disable|toggle|buy|pay|charge|confirm|disconnect)\b",
        Options | RegexOptions.IgnoreCase,
        Timeout)]
    private static partial Regex Verb { get; }

    [GeneratedRegex(@"\p{Lu}+\p{Ll}*|\p{Ll}+", Options, Timeout)]
    private static partial Regex Word { get; }

    [GeneratedRegex(
        @"\.(css|m?js|map|wasm|png|jpe?g|gif|webp|avif|svg|ico|woff2?|ttf|pdf|zip|gz|mp[34])$", Options | RegexOptions.IgnoreCase, Timeout)]
    private static partial Regex StaticFile { get; }

    [GeneratedRegex(
        @"token|secret|passw|pwd|session|nonce|[cx]srf|invit|verif|confirm|jwt|signature|credential|key$|^(sid|sig|code|otp|auth|ticket)$",
        Options | RegexOptions.IgnoreCase,
        Timeout)]
    private static partial Regex SecretName { get; }

    /// <summary>Matches words and short numbers, as in <c>red-shoes-42</c> and <c>WeatherForecast</c>.</summary>
    [GeneratedRegex(
        @"^(?>([A-Za-z][a-z]{0,19}([A-Z][a-z]{1,19}){0,6}\d{0,2}|[A-Z]{1,5}|\d{1,10})([-_.,+]|%20|%2[CF]|$))*$", Options, Timeout)]
    private static partial Regex Readable { get; }

    /// <summary>Determines whether a target suggests that it signs out or changes something.</summary>
    public static bool IsAction(string target)
    {
        // A query can name an action too, but its parameters have names such as 'start', and a return URL isn't requested.
        var pairs = target.Split('?', '&').Skip(1).Select(Uri.UnescapeDataString)
            .Where(pair => !pair.Contains("=/", StringComparison.Ordinal)).ToList();
        var path = Uri.UnescapeDataString(GetPath(target));
        return pairs.Append(path).Select(GetWords).Any(words => SignOut.IsMatch(words) || Destructive.IsMatch(words))
            || pairs.Select(pair => pair.Split('=')[^1]).Append(path).Select(GetWords).Any(Verb.IsMatch);
    }

    /// <summary>Determines whether the text of a link suggests that it signs out or deletes something.</summary>
    public static bool IsActionCaption(string text) =>
        SignOut.IsMatch(GetWords(text)) || (text.Length <= MaxCaptionLength && Destructive.IsMatch(text));

    public static bool IsStaticFile(string target) => StaticFile.IsMatch(GetPath(target));

    public static bool IsSecretName(string name) => SecretName.IsMatch(name);

    public static string GetPath(string target) => target.Split('?')[0];

    public static bool IsId(string segment) => Guid.TryParse(segment, out _) || (segment.Length > 0 && segment.All(char.IsAsciiDigit));

    /// <summary>Returns the path without its IDs, which the links to one route have in common.</summary>
    public static string GetShape(string target) =>
        string.Join('/', GetPath(Redact(target)).TrimEnd('/').Split('/').Select(one => IsId(one) ? "*" : one.ToUpperInvariant()));

    /// <summary>Returns the path for a report. It also omits GUIDs, which can grant access to something.</summary>
    public static string GetTemplate(string target) =>
        string.Join('/', GetPath(Redact(target)).Split('/').Select(one => one == Hidden || Guid.TryParse(one, out _) ? "{id}" : one));

    /// <summary>Returns the name by which the user confirms a link. It keeps the query, which can select an action.</summary>
    public static string GetRoute(string target)
    {
        static string Hide(string value) => value == Hidden || IsId(value) ? "{id}" : value;
        var parts = Redact(target).Split('?', 2);
        var query = parts.Skip(1).SelectMany(text => text.Split('&')).Select(pair => string.Join('=', pair.Split('=', 2).Select(Hide)));
        return $"{string.Join('/', parts[0].Split('/').Select(Hide))}?{string.Join('&', query)}".TrimEnd('?');
    }

    /// <summary>Replaces the segments and query values that may be tokens with <see cref="Hidden"/>.</summary>
    public static string Redact(string target)
    {
        static bool IsOpaque(string value) => value.Length >= MinTokenLength && !Readable.IsMatch(value) && !value.StartsWith('{');
        var (parts, segments) = (target.Split('?', 2), GetPath(target).Split('/'));
        var path = segments.Select((one, index) =>
            (index > 0 && SecretName.IsMatch(segments[index - 1]) && one.Any(char.IsAsciiDigit))
            || (IsOpaque(one) && !Guid.TryParseExact(one, "D", out _))
                ? Hidden
                : one);
        var query = parts.Skip(1).SelectMany(text => text.Split('&')).Select(pair => pair.Split('=', 2) switch
        {
            [var name, ..] when IsOpaque(name) => Hidden,
            [var name, var value] when SecretName.IsMatch(name) || IsOpaque(value) => $"{name}={Hidden}",
            _ => pair,
        });
        return string.Join('/', path) + (parts.Length > 1 ? $"?{string.Join('&', query)}" : null);
    }

    private static string GetWords(string text) => string.Join(' ', Word.Matches(text).Select(word => word.Value));
}
