namespace RaftNode.Lua.Syntax;

/// <summary>Formats Lua chunk names for error messages.</summary>
internal static class ChunkName
{
    /// <summary>The size of the buffer that Lua uses for a chunk name, including the terminating NUL byte.</summary>
    private const int MaxLength = 60;

    private const string Ellipsis = "...";

    /// <summary>
    /// Returns the display form of a chunk name. A prefix such as the <c>@</c> in <c>@user_script</c> is removed, and a name without a
    /// prefix is treated as source code.
    /// </summary>
    public static string Format(string name)
    {
        if (name is ['=', ..])
        {
            return name.Length > MaxLength ? name[1..MaxLength] : name[1..];
        }

        if (name is ['@', ..])
        {
            var room = MaxLength - 1 - Ellipsis.Length - 1;
            return name.Length - 1 > room ? Ellipsis + name[^room..] : name[1..];
        }

        var end = name.IndexOfAny(['\n', '\r']);
        var line = end < 0 ? name : name[..end];
        var maxLine = MaxLength - " [string \"...\"] ".Length - 1;
        return line.Length > maxLine || end >= 0
            ? $"[string \"{line[..Math.Min(line.Length, maxLine)]}{Ellipsis}\"]"
            : $"[string \"{line}\"]";
    }
}
