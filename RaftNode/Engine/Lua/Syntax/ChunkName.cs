namespace RaftNode.Lua.Syntax;

/// <summary>The name of a script as messages have it.</summary>
internal static class ChunkName
{
    /// <summary>Room for the name in a message, with the zero at the end that Lua has there.</summary>
    private const int MaxLength = 60;

    private const string Cut = "...";

    /// <summary>The name without its mark. <c>@user_script</c> is a name; a text without a mark is the script's own source.</summary>
    public static string Shown(string name)
    {
        if (name is ['=', ..])
        {
            return name.Length > MaxLength ? name[1..MaxLength] : name[1..];
        }

        if (name is ['@', ..])
        {
            var room = MaxLength - 1 - Cut.Length - 1;
            return name.Length - 1 > room ? Cut + name[^room..] : name[1..];
        }

        var end = name.IndexOfAny(['\n', '\r']);
        var line = end < 0 ? name : name[..end];
        var most = MaxLength - " [string \"...\"] ".Length - 1;
        return line.Length > most || end >= 0 ? $"[string \"{line[..Math.Min(line.Length, most)]}{Cut}\"]" : $"[string \"{line}\"]";
    }
}
