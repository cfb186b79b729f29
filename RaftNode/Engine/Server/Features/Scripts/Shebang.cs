using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Scripts;

/// <summary>The flags that a script declares. https://redis.io/docs/latest/develop/programmability/lua-api/#script_flags</summary>
[Flags]
internal enum ScriptFlags
{
    None = 0,

    /// <summary>The script changes nothing, and is refused where it does.</summary>
    NoWrites = 1,

    /// <summary>The script runs when memory is short, too.</summary>
    AllowOutOfMemory = 2,

    /// <summary>The script runs on replicas that have lost their master.</summary>
    AllowStale = 4,

    /// <summary>The script does not run in a cluster, which this server is not part of.</summary>
    NoCluster = 8,

    /// <summary>The script uses keys of several slots, as all may here.</summary>
    AllowCrossSlotKeys = 16,

    /// <summary>The script declares its flags. A script without them may start, and only its forbidden commands are refused.</summary>
    Declared = 32,
}

/// <summary>The first line of a script, <c>#!lua flags=no-writes,allow-oom</c>.</summary>
internal static class Shebang
{
    private const string Engine = "#!lua";
    private const string FlagsOption = "flags=";

    /// <summary>The names of all flags, in the order in which they are listed.</summary>
    public static IReadOnlyList<(string Name, ScriptFlags Flag)> FlagNames { get; } =
    [
        ("no-writes", ScriptFlags.NoWrites),
        ("allow-oom", ScriptFlags.AllowOutOfMemory),
        ("allow-stale", ScriptFlags.AllowStale),
        ("no-cluster", ScriptFlags.NoCluster),
        ("allow-cross-slot-keys", ScriptFlags.AllowCrossSlotKeys),
    ];

    /// <summary>The flag of a name, or null.</summary>
    public static ScriptFlags? FlagOf(string name)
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

    /// <summary>The shebang of a script without its line feed; empty where the script has none.</summary>
    public static ReadOnlySpan<byte> LineOf(ReadOnlySpan<byte> script) =>
        script.StartsWith("#!"u8) ? script[..Math.Max(0, script.IndexOf((byte)'\n'))] : [];

    /// <summary>Whether a script cannot write. A shebang that has the word anywhere but among its flags is refused.</summary>
    public static bool DeclaresNoWrites(ReadOnlySpan<byte> script) => LineOf(script).IndexOf("no-writes"u8) >= 0;

    /// <summary>Parses the shebang of a script.</summary>
    /// <returns>The flags, and where the rest of the script begins: at the end of that line, so that lines keep their numbers.</returns>
    /// <exception cref="ScriptException">The shebang names an unknown engine, option or flag.</exception>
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
                flags |= FlagOf(flag) ?? throw new ScriptException($"ERR Unexpected flag in script shebang: {flag}");
            }
        }

        return (flags, end);
    }
}
