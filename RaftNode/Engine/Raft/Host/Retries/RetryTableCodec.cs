namespace RaftNode.Raft.Host.Retries;

/// <summary>Serializes a <see cref="RetryTable"/> to and from two Base64 fields in a snapshot.</summary>
/// <remarks>
/// The shared field holds the sessions of <see cref="RetryTable.AnyUser"/>: <c>version (1), sessions</c>. The users field holds all
/// the other sessions: <c>version (1), users (4), then each: name, sessions, tombstones (4), then each: id, sequence, time (8
/// each)</c>. Sessions are encoded as <c>count (4), then each: id, acknowledged, time (8 each), replies (4), then each: sequence (8),
/// length (4), bytes</c>.
/// </remarks>
internal static class RetryTableCodec
{
    private const byte Version = 1;

    public static string EncodeShared(RetryTable table) =>
        Encode(writer => WriteSessions(writer, table.Users.GetValueOrDefault(RetryTable.AnyUser)?.Sessions ?? []));

    public static string EncodeUsers(RetryTable table) => Encode(writer =>
    {
        writer.Write(table.Users.Count);
        foreach (var (name, user) in table.Users)
        {
            writer.Write(name);
            WriteSessions(writer, name == RetryTable.AnyUser ? [] : user.Sessions);
            writer.Write(user.Tombstones.Count);
            foreach (var (id, tombstone) in user.Tombstones)
            {
                writer.Write(id);
                writer.Write(tombstone.Sequence);
                writer.Write(tombstone.Time);
            }
        }
    });

    /// <summary>
    /// Populates an empty table from the snapshot fields. <paramref name="users"/> is null if an older release wrote the snapshot.
    /// </summary>
    /// <exception cref="FormatException">A field is corrupt or has an unknown version.</exception>
    public static void Decode(string shared, string? users, RetryTable table)
    {
        Decode(shared, reader => ReadSessions(reader, RetryTable.AnyUser, table));
        if (users is not null)
        {
            Decode(users, reader => ReadUsers(reader, table));
        }
    }

    private static string Encode(Action<BinaryWriter> write)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        write(writer);
        return Convert.ToBase64String(bytes.GetBuffer(), 0, (int)bytes.Length);
    }

    private static void Decode(string text, Action<BinaryReader> read)
    {
        using var reader = new BinaryReader(new MemoryStream(Convert.FromBase64String(text)));
        try
        {
            if (reader.ReadByte() is var version and not Version)
            {
                throw new FormatException($"The snapshot's retry sessions have version {version}, but this server reads version {Version}");
            }

            read(reader);
        }
        catch (Exception exception) when (exception is EndOfStreamException or ArgumentException)
        {
            throw new FormatException("The snapshot's retry sessions are corrupt", exception);
        }
    }

    private static void WriteSessions(BinaryWriter writer, IReadOnlyCollection<RetrySession> sessions)
    {
        writer.Write(sessions.Count);
        foreach (var session in sessions)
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
    }

    private static void ReadUsers(BinaryReader reader, RetryTable table)
    {
        for (var users = reader.ReadInt32(); users > 0; users--)
        {
            var name = reader.ReadString();
            ReadSessions(reader, name, table);
            for (var tombstones = reader.ReadInt32(); tombstones > 0; tombstones--)
            {
                table.Restore(name, reader.ReadUInt64(), new Tombstone(Sequence: reader.ReadInt64(), Time: reader.ReadInt64()));
            }
        }
    }

    private static void ReadSessions(BinaryReader reader, string user, RetryTable table)
    {
        for (var sessions = reader.ReadInt32(); sessions > 0; sessions--)
        {
            var session = new RetrySession(reader.ReadUInt64(), acknowledged: reader.ReadInt64(), time: reader.ReadInt64());
            for (var replies = reader.ReadInt32(); replies > 0; replies--)
            {
                session.Add(reader.ReadInt64(), reader.ReadBytes(reader.ReadInt32()));
            }

            table.Restore(user, session);
        }
    }
}
