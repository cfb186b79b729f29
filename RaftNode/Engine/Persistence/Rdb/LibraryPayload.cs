namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Libraries of functions outside of a file, as FUNCTION DUMP answers and FUNCTION RESTORE takes them: as in a file, and then the end of
/// any payload.
/// </summary>
internal static class LibraryPayload
{
    /// <summary>The payload of some libraries.</summary>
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

    /// <summary>The libraries of a payload that is valid.</summary>
    /// <exception cref="RdbException">The payload holds something other than libraries.</exception>
    public static IReadOnlyList<byte[]> Read(ReadOnlySpan<byte> payload)
    {
        var content = payload[..^DumpPayload.FooterBytes].ToArray();
        var reader = new RdbReader(content);
        var libraries = new List<byte[]>();
        while (reader.Position < content.Length)
        {
            if (reader.ReadByte() != (byte)RdbOpcode.Function2)
            {
                throw reader.Problem("given type is not a function");
            }

            libraries.Add(reader.ReadString().ToArray());
        }

        return libraries;
    }
}
