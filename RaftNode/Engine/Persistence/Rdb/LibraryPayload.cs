namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Reads and writes the payload format used by FUNCTION DUMP and FUNCTION RESTORE. The payload contains function libraries in RDB encoding,
/// followed by the standard DUMP footer.
/// </summary>
internal static class LibraryPayload
{
    /// <summary>Serializes function libraries as a payload.</summary>
    /// <exception cref="IOException">The payload would exceed the maximum length.</exception>
    public static byte[] Create(IEnumerable<byte[]> libraries, RdbSettings settings) =>
        DumpPayload.Create(RdbFormat.Version, settings, writer =>
        {
            foreach (var library in libraries)
            {
                writer.WriteOpcode(RdbOpcode.Function2);
                writer.WriteString(library);
            }
        });

    /// <summary>Reads the function libraries from a payload that has already been validated.</summary>
    /// <exception cref="RdbException">The payload contains something other than function libraries.</exception>
    public static IReadOnlyList<byte[]> Read(ReadOnlySpan<byte> payload)
    {
        var content = payload[..^DumpPayload.FooterBytes].ToArray();
        var reader = new RdbReader(content);
        var libraries = new List<byte[]>();
        while (reader.Position < content.Length)
        {
            if (reader.ReadByte() != (byte)RdbOpcode.Function2)
            {
                throw reader.Error("given type is not a function");
            }

            libraries.Add(reader.ReadString().ToArray());
        }

        return libraries;
    }
}
