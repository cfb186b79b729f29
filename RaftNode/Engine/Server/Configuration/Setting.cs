using System.Globalization;

namespace RaftNode.Server.Configuration;

/// <summary>A setting of redis.conf: how it is read and changed, at the start and by CONFIG.</summary>
/// <param name="Name">The name in redis.conf.</param>
/// <param name="Read">Returns the value as CONFIG GET answers it.</param>
/// <param name="ParseWords">Parses the words after the name, and returns the action that sets the value. Parsing changes nothing.</param>
internal sealed record Setting(string Name, Func<string> Read, Func<IReadOnlyList<string>, Action> ParseWords)
{
    /// <summary>Whether only the start can set it.</summary>
    public bool IsFixed { get; init; }

    /// <summary>Whether releases started with any value of it. The start leaves an invalid value out, with a warning.</summary>
    public bool WasIgnored { get; init; }

    /// <summary>Whether MONITOR and SLOWLOG hide the value.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether CONFIG SET needs the permission of <c>enable-protected-configs</c>.</summary>
    public bool IsProtected { get; init; }

    /// <summary>The step in which the setting is set among others.</summary>
    public SettingStep Step { get; init; }

    /// <summary>
    /// Puts settings into effect that only make sense together, such as a certificate and its key. CONFIG SET calls it once for all
    /// that share it, in the step <see cref="SettingStep.Deed"/>.
    /// </summary>
    public Action? Activate { get; init; }

    /// <summary>Whether its value is several words, which CONFIG SET is given in one string.</summary>
    public bool HasManyWords { get; init; }

    /// <summary>The words that CONFIG REWRITE writes for an empty value, where Redis takes no empty string.</summary>
    public string WhenEmpty { get; init; } = "";

    /// <summary>The setting that this is another name of, from of old; null for none.</summary>
    public string? AliasOf { get; init; }

    /// <summary>The value when nothing is configured; CONFIG REWRITE writes the values that differ from it.</summary>
    public string Default { get; } = Read();

    /// <summary>A value of one word.</summary>
    /// <param name="name">The name in redis.conf.</param>
    /// <param name="read">Returns the value as CONFIG GET answers it.</param>
    /// <param name="parse">Reads the word; throws <see cref="SettingException"/> where it is no value.</param>
    /// <param name="write">Sets the value.</param>
    public static Setting Of<TValue>(string name, Func<string> read, Func<string, TValue> parse, Action<TValue> write) =>
        OfWords(name, read, words => parse(One(words)), write) with { HasManyWords = false };

    /// <summary>A value of several words, as <see cref="Of"/> has one of one.</summary>
    public static Setting OfWords<TValue>(
        string name, Func<string> read, Func<IReadOnlyList<string>, TValue> parse, Action<TValue> write) => new(
        name,
        read,
        words =>
        {
            var value = parse(words);
            return () => write(value);
        })
    {
        HasManyWords = true,
    };

    /// <summary>A whole number within bounds.</summary>
    public static Setting Number(string name, Func<long> read, Action<long> write, long least, long most) => Of(
        name,
        () => read().ToString(CultureInfo.InvariantCulture),
        word => long.TryParse(word, CultureInfo.InvariantCulture, out var number)
            ? Within(number, least, most)
            : throw new SettingException("argument couldn't be parsed into an integer"),
        write);

    /// <summary>An amount of memory, in bytes or with a unit such as <c>kb</c> (1,024) or <c>k</c> (1,000).</summary>
    public static Setting Memory(string name, Func<long> read, Action<long> write, long least = 0, long most = long.MaxValue) => Of(
        name,
        () => read().ToString(CultureInfo.InvariantCulture),
        word => MemorySize.TryParse(word, out var bytes)
            ? Within(bytes, least, most)
            : throw new SettingException("argument must be a memory value"),
        write);

    /// <summary><c>yes</c> or <c>no</c>.</summary>
    public static Setting Flag(string name, Func<bool> read, Action<bool> write) => Of(
        name,
        () => read() ? "yes" : "no",
        word => word.ToLowerInvariant() switch
        {
            "yes" => true,
            "no" => false,
            _ => throw new SettingException("argument must be 'yes' or 'no'"),
        },
        write);

    /// <summary>A value that is one of some words.</summary>
    public static Setting Choice<TValue>(
        string name, IReadOnlyList<(string Word, TValue Value)> choices, Func<TValue> read, Action<TValue> write)
        where TValue : struct, Enum => Of(
        name,
        () => choices.First(choice => choice.Value.Equals(read())).Word,
        word => choices.ToList().FindIndex(choice => choice.Word.Equals(word, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index
            ? choices[index].Value
            : throw new SettingException(
                $"argument(s) must be one of the following: {string.Join(", ", choices.Select(choice => choice.Word))}"),
        write);

    /// <summary>Any text.</summary>
    public static Setting Text(string name, Func<string> read, Action<string> write) => Of(name, read, static word => word, write);

    /// <summary>Parses a value of CONFIG SET, and returns the action that sets it.</summary>
    /// <exception cref="SettingException">The value is invalid.</exception>
    public Action Parse(string value)
    {
        IReadOnlyList<string> words = HasManyWords ? ConfigurationLine.WordsOf(value) : [value];
        return ParseWords(words.Count == 0 ? [""] : words);
    }

    private static long Within(long number, long least, long most) => number >= least && number <= most
        ? number
        : throw new SettingException($"argument must be between {least} and {most} inclusive");

    private static string One(IReadOnlyList<string> words) =>
        words.Count == 1 ? words[0] : throw new SettingException("wrong number of arguments");
}

/// <summary>The steps in which one CONFIG SET sets its settings: all of them or none.</summary>
internal enum SettingStep
{
    /// <summary>First, settings that only store a value, which cannot fail.</summary>
    Value,

    /// <summary>Then settings with an effect that may fail and can be undone.</summary>
    Deed,

    /// <summary>
    /// Last, settings that cannot be undone: a log that was stopped and restarted is valid only once all data is rewritten.
    /// </summary>
    Last,
}

/// <summary>A value that a setting does not take; the message says why, in Redis's words.</summary>
internal sealed class SettingException(string message) : Exception(message);
