namespace RaftNode.Server.Features.Scripts;

/// <summary>The bytes that some editors put in front of a file. They are not Lua, and editors do not show them.</summary>
internal static class ByteOrderMark
{
    /// <summary>Refuses a text that begins with one. Redis refuses it too, and could not open a file with such a library.</summary>
    /// <exception cref="ScriptException">The text begins with the mark of UTF-8 or UTF-16.</exception>
    public static void Refuse(ReadOnlySpan<byte> text)
    {
        if (text is [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
        {
            throw new ScriptException("ERR the Lua code begins with a byte order mark: save the file as UTF-8 without BOM");
        }
    }
}
