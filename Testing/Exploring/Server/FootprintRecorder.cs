using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Data;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Server;

/// <summary>Identifies a key. The name is decoded as Latin-1, so it can hold any bytes.</summary>
internal readonly record struct Key(int Database, string Name)
{
    public Key(int database, ReadOnlySpan<byte> name)
        : this(database, Encoding.Latin1.GetString(name))
    {
    }

    public byte[] Bytes => Encoding.Latin1.GetBytes(Name);

    /// <summary>Returns the name that the key has in footprints.</summary>
    public override string ToString() => Database == 0 ? Name : string.Create(CultureInfo.InvariantCulture, $"{Name} (db {Database})");
}

/// <summary>Records the keys that a server reads and changes, including those of the commands in scripts and transactions.</summary>
internal sealed class FootprintRecorder(CommandTable commands) : IKeyObserver
{
    /// <summary>Gets or sets the footprint of the current step, or null between steps.</summary>
    public Footprint? Footprint { get; set; }

    /// <summary>Returns the keys of a request, according to the key specification of its command.</summary>
    public static Key[] GetKeys(Command? command, in RespRequest request, int database)
    {
        List<KeyPosition> positions = [];
        var hasKeys = command is not null && !command.Flags.Has(CommandFlags.PubSub) && command.Accepts(request.Count)
            && command.Keys.TryFind(request, positions);
        var keys = new Key[hasKeys ? positions.Count : 0];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = new(database, request[positions[i].Position]);
        }

        return keys;
    }

    public void OnExecuted(Session session, in RespRequest request, IReadOnlyList<int> _)
    {
        if (Footprint is not { } footprint || commands.Find(request) is not { } command)
        {
            return;
        }

        // Changes to a consumer group and to the queue of blocked clients aren't reported as changes of the key.
        var isWrite = (command.IsWrite && command.Group == CommandGroup.Stream) || command.Flags.Has(CommandFlags.Blocking);
        (isWrite ? footprint.Writes : footprint.Reads).UnionWith(GetKeys(command, request, session.Database).Select(key => $"{key}"));
        if (command.Name is "publish" or "spublish")
        {
            footprint.Writes.Add($"channel {new Key(0, request[1])}");
        }
        else if (command.UsesData && command.Group != CommandGroup.Scripting)
        {
            // Commands such as SCAN and SORT can read any key, and COPY and MOVE can read one in another database.
            footprint.IsGlobal |= !command.Keys.HasKeys || command.Keys.Ranges.Any(range => range.IsUnknown)
                || command.Name is "copy" or "move";
        }
    }

    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer) =>
        Footprint?.Writes.Add($"{new Key(keyspace.Number, key)}");

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key) => Changed(keyspace, key, changer: null);

    public void Changed(Keyspace keyspace, Keyspace? replacement) => Footprint?.IsGlobal = true;
}
