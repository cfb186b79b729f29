namespace RaftNode.Server.Features.Scripts;

/// <summary>
/// Detects a byte order mark (BOM) in Lua source code. Some editors add a BOM without displaying it, and it isn't valid Lua.
/// </summary>
internal static class ByteOrderMark
{
    /// <summary>
    /// Throws if Lua source code starts with a byte order mark. Redis also rejects such code, so it would fail to load an RDB file that
    /// contained such a library.
    /// </summary>
    /// <exception cref="ScriptException">The code starts with a UTF-8 or UTF-16 byte order mark.</exception>
    public static void ThrowIfPresent(ReadOnlySpan<byte> text)
    {
        if (text is [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
        {
            throw new ScriptException("ERR the Lua code begins with a byte order mark: save the file as UTF-8 without BOM");
        }
    }
}
