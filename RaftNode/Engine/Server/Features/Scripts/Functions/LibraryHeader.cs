using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts.Functions;

/// <summary>Represents the shebang line of a function library, such as <c>#!lua name=mylib</c>.</summary>
/// <param name="Name">The name of the library.</param>
/// <param name="Engine">The name of the engine that runs the library.</param>
/// <param name="End">The offset of the library body. The body includes the shebang's line feed, so line numbers are preserved.</param>
internal readonly record struct LibraryHeader(string Name, string Engine, int End)
{
    private const string NameOption = "name=";

    /// <summary>The error message for a library or function name that is empty or contains invalid characters.</summary>
    public const string InvalidNameError =
        "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long";

    /// <summary>Parses the shebang line of a library.</summary>
    /// <exception cref="ScriptException">The shebang is missing, is invalid or has an unknown option.</exception>
    public static LibraryHeader Read(ReadOnlySpan<byte> text)
    {
        ByteOrderMark.ThrowIfPresent(text);
        if (!text.StartsWith("#!"u8))
        {
            throw new ScriptException("ERR Missing library metadata");
        }

        var end = text.IndexOf((byte)'\n');
        if (end < 0 || !InlineWords.TrySplit(text[..end], out var parts))
        {
            throw new ScriptException("ERR Invalid library metadata");
        }

        var words = parts.Select(Encoding.Latin1.GetString).ToArray();
        string? name = null;
        foreach (var option in words.Skip(1))
        {
            if (!option.StartsWith(NameOption, StringComparison.OrdinalIgnoreCase))
            {
                throw new ScriptException($"ERR Invalid metadata value given: {option}");
            }

            name = name is null
                ? option[NameOption.Length..]
                : throw new ScriptException("ERR Invalid metadata value, name argument was given multiple times");
        }

        return new LibraryHeader(name ?? throw new ScriptException("ERR Library name was not given"), words[0][2..], end);
    }

    /// <summary>Returns whether a string is a valid library or function name.</summary>
    public static bool IsValidName(string name) =>
        name.Length > 0 && name.All(static character => char.IsAsciiLetterOrDigit(character) || character == '_');
}
