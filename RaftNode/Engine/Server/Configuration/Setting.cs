using System.Globalization;

namespace RaftNode.Server.Configuration;

/// <summary>Defines how a redis.conf setting is read and changed, both at startup and by the CONFIG command.</summary>
/// <param name="Name">The name in redis.conf.</param>
/// <param name="Read">Returns the current value, formatted for CONFIG GET.</param>
/// <param name="ParseWords">
/// Parses the setting's arguments and returns an action that applies the value. Parsing has no side effects.
/// </param>
internal sealed record Setting(string Name, Func<string> Read, Func<IReadOnlyList<string>, Action> ParseWords)
{
    /// <summary>Gets a value indicating whether the setting can only be set at startup.</summary>
    public bool IsImmutable { get; init; }

    /// <summary>Gets a value indicating whether the value is redacted in MONITOR and SLOWLOG output.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Gets a value indicating whether CONFIG GET omits the setting, because no client may know its value.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Gets a value indicating whether changing the setting with CONFIG SET requires <c>enable-protected-configs</c>.</summary>
    public bool IsProtected { get; init; }

    /// <summary>Gets the phase in which CONFIG SET applies this setting when it changes several settings at once.</summary>
    public SettingPhase Phase { get; init; }

    /// <summary>
    /// Gets the action that activates a set of related settings, such as a certificate and its key. CONFIG SET calls it once for all
    /// settings that share it, during <see cref="SettingPhase.SideEffect"/>.
    /// </summary>
    public Action? Activate { get; init; }

    /// <summary>
    /// Gets a value indicating whether the value consists of multiple words, which CONFIG SET receives as a single string.
    /// </summary>
    public bool IsMultiWord { get; init; }

    /// <summary>
    /// Gets the text that CONFIG REWRITE writes for an empty value if Redis doesn't accept an empty string for this setting.
    /// </summary>
    public string WhenEmpty { get; init; } = "";

    /// <summary>Gets the name of the setting that this setting is a legacy alias of, or null if it isn't an alias.</summary>
    public string? AliasOf { get; init; }

    /// <summary>Gets the default value. CONFIG REWRITE adds the settings whose values differ from their defaults.</summary>
    public string Default { get; } = Read();

    /// <summary>Creates a setting whose value is a single word.</summary>
    /// <param name="name">The name in redis.conf.</param>
    /// <param name="read">Returns the current value, formatted for CONFIG GET.</param>
    /// <param name="parse">Parses the word, and throws <see cref="SettingException"/> if it is invalid.</param>
    /// <param name="write">Applies the value.</param>
    public static Setting Create<TValue>(string name, Func<string> read, Func<string, TValue> parse, Action<TValue> write) =>
        CreateMultiWord(name, read, words => parse(SingleWord(words)), write) with { IsMultiWord = false };

    /// <summary>Creates a setting whose value consists of multiple words.</summary>
    public static Setting CreateMultiWord<TValue>(
        string name, Func<string> read, Func<IReadOnlyList<string>, TValue> parse, Action<TValue> write) => new(
        name,
        read,
        words =>
        {
            var value = parse(words);
            return () => write(value);
        })
    {
        IsMultiWord = true,
    };

    /// <summary>Creates an integer setting with an inclusive range.</summary>
    public static Setting Number(string name, Func<long> read, Action<long> write, long min, long max) => Create(
        name,
        () => read().ToString(CultureInfo.InvariantCulture),
        word => long.TryParse(word, CultureInfo.InvariantCulture, out var number)
            ? CheckRange(number, min, max)
            : throw new SettingException("argument couldn't be parsed into an integer"),
        write);

    /// <summary>
    /// Creates a memory size setting. The value is in bytes or has a unit such as <c>kb</c> (1,024 bytes) or <c>k</c> (1,000 bytes).
    /// </summary>
    public static Setting Memory(string name, Func<long> read, Action<long> write, long min = 0, long max = long.MaxValue) => Create(
        name,
        () => read().ToString(CultureInfo.InvariantCulture),
        word => MemorySize.TryParse(word, out var bytes)
            ? CheckRange(bytes, min, max)
            : throw new SettingException("argument must be a memory value"),
        write);

    /// <summary>Creates a Boolean setting whose value is <c>yes</c> or <c>no</c>.</summary>
    public static Setting Flag(string name, Func<bool> read, Action<bool> write) => Create(
        name,
        () => read() ? "yes" : "no",
        word => word.ToLowerInvariant() switch
        {
            "yes" => true,
            "no" => false,
            _ => throw new SettingException("argument must be 'yes' or 'no'"),
        },
        write);

    /// <summary>Creates a setting whose value is one of a fixed set of keywords.</summary>
    public static Setting Choice<TValue>(
        string name, IReadOnlyList<(string Word, TValue Value)> choices, Func<TValue> read, Action<TValue> write)
        where TValue : struct, Enum => Create(
        name,
        () => choices.First(choice => choice.Value.Equals(read())).Word,
        word => choices.ToList().FindIndex(choice => choice.Word.Equals(word, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index
            ? choices[index].Value
            : throw new SettingException(
                $"argument(s) must be one of the following: {string.Join(", ", choices.Select(choice => choice.Word))}"),
        write);

    /// <summary>Creates a setting that accepts any string.</summary>
    public static Setting Text(string name, Func<string> read, Action<string> write) => Create(name, read, static word => word, write);

    /// <summary>Parses a value passed to CONFIG SET and returns an action that applies it.</summary>
    /// <exception cref="SettingException">The value is invalid.</exception>
    public Action Parse(string value)
    {
        IReadOnlyList<string> words = IsMultiWord ? ConfigurationLine.SplitWords(value) : [value];
        return ParseWords(words.Count == 0 ? [""] : words);
    }

    private static long CheckRange(long number, long min, long max) => number >= min && number <= max
        ? number
        : throw new SettingException($"argument must be between {min} and {max} inclusive");

    private static string SingleWord(IReadOnlyList<string> words) =>
        words.Count == 1 ? words[0] : throw new SettingException("wrong number of arguments");
}

/// <summary>The phases in which CONFIG SET applies settings. The order allows a failed command to leave all settings unchanged.</summary>
internal enum SettingPhase
{
    /// <summary>The first phase, for settings that only store a value and can't fail.</summary>
    Value,

    /// <summary>The second phase, for settings with a side effect that can fail and can be rolled back.</summary>
    SideEffect,

    /// <summary>
    /// The last phase, for settings that can't be rolled back. For example, re-enabling the append-only file requires a full rewrite.
    /// </summary>
    Irreversible,
}

/// <summary>Thrown when a setting has an invalid value. The message matches the Redis error text if Redis has one.</summary>
internal sealed class SettingException(string message) : Exception(message);
