using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// The flags that a script can declare in its shebang line. See https://redis.io/docs/latest/develop/programmability/lua-api/#script_flags
/// </summary>
[Flags]
internal enum ScriptFlags
{
    None = 0,

    /// <summary>The script doesn't modify data. Any write command that it calls is rejected.</summary>
    NoWrites = 1,

    /// <summary>The script may run even when memory usage exceeds <c>maxmemory</c>.</summary>
    AllowOutOfMemory = 2,

    /// <summary>The script may run on a replica that has lost its connection to the master.</summary>
    AllowStale = 4,

    /// <summary>
    /// The script must not run in Redis Cluster. This flag has no effect because this server doesn't support cluster mode.
    /// </summary>
    NoCluster = 8,

    /// <summary>
    /// The script may access keys in multiple hash slots. This flag has no effect because this server always allows that.
    /// </summary>
    AllowCrossSlotKeys = 16,

    /// <summary>
    /// The script declares its flags, so they are checked before it starts. A script without a declaration is allowed to start, and its
    /// commands are checked individually.
    /// </summary>
    Declared = 32,
}

/// <summary>Parses the shebang line of a script, such as <c>#!lua flags=no-writes,allow-oom</c>.</summary>
internal static class Shebang
{
    private const string Engine = "#!lua";
    private const string FlagsOption = "flags=";

    /// <summary>Gets the names of all script flags, in the order in which FUNCTION LIST reports them.</summary>
    public static IReadOnlyList<(string Name, ScriptFlags Flag)> FlagNames { get; } =
    [
        ("no-writes", ScriptFlags.NoWrites),
        ("allow-oom", ScriptFlags.AllowOutOfMemory),
        ("allow-stale", ScriptFlags.AllowStale),
        ("no-cluster", ScriptFlags.NoCluster),
        ("allow-cross-slot-keys", ScriptFlags.AllowCrossSlotKeys),
    ];

    /// <summary>Returns the flag with the given name, or null if the name is unknown.</summary>
    public static ScriptFlags? FindFlag(string name)
    {
        foreach (var (known, flag) in FlagNames)
        {
            if (name == known)
            {
                return flag;
            }
        }

        return null;
    }

    /// <summary>Returns a script's shebang line without the line feed, or an empty span if the script has no shebang.</summary>
    private static ReadOnlySpan<byte> GetLine(ReadOnlySpan<byte> script) =>
        script.StartsWith("#!"u8) ? script[..Math.Max(0, script.IndexOf((byte)'\n'))] : [];

    /// <summary>
    /// Returns whether a script declares the <c>no-writes</c> flag. A substring search is enough because a shebang that contains this text
    /// anywhere else is invalid.
    /// </summary>
    public static bool DeclaresNoWrites(ReadOnlySpan<byte> script) => GetLine(script).IndexOf("no-writes"u8) >= 0;

    /// <summary>Parses the shebang line of a script.</summary>
    /// <returns>
    /// The flags and the offset of the script body. The body includes the shebang's line feed, so line numbers are preserved.
    /// </returns>
    /// <exception cref="ScriptException">The shebang specifies an unknown engine, option or flag.</exception>
    public static (ScriptFlags Flags, int Start) Read(ReadOnlySpan<byte> script)
    {
        if (!script.StartsWith("#!"u8))
        {
            return (ScriptFlags.None, 0);
        }

        var end = script.IndexOf((byte)'\n');
        if (end < 0)
        {
            throw new ScriptException("ERR Invalid script shebang");
        }

        if (!InlineWords.TrySplit(script[..end], out var parts))
        {
            throw new ScriptException("ERR Invalid engine in script shebang");
        }

        var words = parts.Select(Encoding.Latin1.GetString).ToArray();
        if (words[0] != Engine)
        {
            throw new ScriptException($"ERR Unexpected engine in script shebang: {words[0]}");
        }

        var flags = ScriptFlags.Declared;
        foreach (var option in words.Skip(1))
        {
            if (!option.StartsWith(FlagsOption, StringComparison.Ordinal))
            {
                throw new ScriptException($"ERR Unknown lua shebang option: {option}");
            }

            foreach (var flag in option[FlagsOption.Length..].Split(',', StringSplitOptions.RemoveEmptyEntries))
            {
                flags |= FindFlag(flag) ?? throw new ScriptException($"ERR Unexpected flag in script shebang: {flag}");
            }
        }

        return (flags, end);
    }
}
