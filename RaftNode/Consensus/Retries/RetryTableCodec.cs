namespace RaftNode.Consensus.Retries;

/// <summary>A <see cref="RetryTable"/> as text, for a field of a snapshot.</summary>
/// <remarks>
/// Base64 of <c>version (1), sessions (4), then each: id, acknowledged, time (8 each), replies (4), then each: sequence (8), length (4),
/// bytes</c>.
/// </remarks>
internal static class RetryTableCodec
{
    private const byte Version = 1;

    public static string Encode(RetryTable table)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        writer.Write(table.Count);
        foreach (var session in table.Sessions)
        {
            writer.Write(session.Id);
            writer.Write(session.Acknowledged);
            writer.Write(session.Time);
            writer.Write(session.Replies.Count);
            foreach (var (sequence, reply) in session.Replies)
            {
                writer.Write(sequence);
                writer.Write(reply.Length);
                writer.Write(reply);
            }
        }

        return Convert.ToBase64String(bytes.GetBuffer(), 0, (int)bytes.Length);
    }

    /// <summary>Reads what <see cref="Encode"/> has written into a table that is empty.</summary>
    /// <exception cref="FormatException">The text is no such table.</exception>
    public static void Decode(string text, RetryTable table)
    {
        using var reader = new BinaryReader(new MemoryStream(Convert.FromBase64String(text)));
        try
        {
            if (reader.ReadByte() is var version and not Version)
            {
                throw new FormatException(
                    $"The answers of a snapshot are written in version {version}, this server reads version {Version}");
            }

            for (var sessions = reader.ReadInt32(); sessions > 0; sessions--)
            {
                var session = new RetrySession(reader.ReadUInt64(), acknowledged: reader.ReadInt64(), time: reader.ReadInt64());
                for (var replies = reader.ReadInt32(); replies > 0; replies--)
                {
                    session.Add(reader.ReadInt64(), reader.ReadBytes(reader.ReadInt32()));
                }

                table.Restore(session);
            }
        }
        catch (Exception problem) when (problem is EndOfStreamException or ArgumentException)
        {
            throw new FormatException("The answers of a snapshot are damaged", problem);
        }
    }
}
