using System.Text;
using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// The context of a command: its arguments, the data, the time, and the writer of the reply. One context serves all commands in turn.
/// </summary>
internal sealed class CommandContext(
    StoreState state, IReadOnlyList<Keyspace> databases, StoreSettings settings, Propagation propagation, ICommandHost host)
{
    private RespRequest _request;

    /// <summary>The number of strings in the request, the name included.</summary>
    public int Count => _request.Count;

    /// <summary>The request itself; it is gone when the command has ended.</summary>
    public RespRequest Request => _request;

    /// <summary>One of the strings of the request; it is gone with the request.</summary>
    public ReadOnlySpan<byte> this[int index] => _request[index];

    /// <summary>The row of the table that is executed.</summary>
    public Command Command { get; private set; } = null!;

    public IClient Client { get; private set; } = null!;

    public RespWriter Reply { get; private set; } = null!;

    /// <summary>The database that the caller has selected.</summary>
    public Keyspace Database { get; private set; } = null!;

    public IReadOnlyList<Keyspace> Databases { get; } = databases;

    public StoreState State { get; } = state;

    public StoreSettings Settings { get; } = settings;

    /// <summary>
    /// The limit of a string. It does not apply to a log: the server that accepted the entries may have had another limit.
    /// </summary>
    public int MaxStringBytes => State.IsReplaying ? StoreSettings.MostStringBytes : Settings.MaxStringBytes;

    /// <summary>Chance, the same for all members of a group.</summary>
    public Random Random { get; set; } = new();

    /// <summary>In milliseconds of Unix time.</summary>
    public long Now => State.Now;

    /// <summary>The number of changes that the command has made. A request that makes none is not propagated.</summary>
    public long Changes { get; private set; }

    /// <summary>The propagation of the changes to the followers.</summary>
    public Propagation Propagation { get; } = propagation;

    /// <summary>The errors of all commands so far.</summary>
    public ErrorCounts ErrorCounts { get; init; } = new();

    /// <summary>The strings of the request that MONITOR and SLOWLOG do not show, by their number: passwords.</summary>
    public List<int> Hidden { get; } = [];

    /// <summary>Whether the command has answered an error.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether the client may block; false inside a transaction.</summary>
    public bool MayBlock { get; private set; }

    /// <summary>Whether it is one of the commands of a transaction.</summary>
    public bool IsInTransaction => !MayBlock;

    /// <summary>Whether a script or function calls the command.</summary>
    public bool IsInScript { get; set; }

    /// <summary>The key that became ready, when a client is served that was made to wait for it; null when a client asks.</summary>
    public byte[]? ReadyKey { get; private set; }

    /// <summary>The version of the Raft group, or null on a standalone server.</summary>
    public IGroupVersion? GroupVersion { get; set; }

    /// <summary>Call this before a write that nodes of protocol version 3 or older don't support.</summary>
    /// <returns>False, after replying with an error, if the Raft group may still have such a node.</returns>
    public bool RequireUpgradedGroup()
    {
        if (GroupVersion?.TryRaise() is not false)
        {
            return true;
        }

        Fail($"ERR a member of the group is unreachable or too old for this {Command.Name}: start and update all members first");
        return false;
    }

    /// <summary>Enforces the output limits during a reply of unbounded length. Returns false when the command may stop.</summary>
    public bool TryContinueReply() => host.TryContinueReply(Client, Reply);

    /// <summary>Answers a long string piece by piece where that is the whole reply, and says whether it does.</summary>
    public bool TryAnswerInPieces(Entry entry) =>
        entry.ValueLength >= DetachedString.LeastBytes && MayBlock && host.TryAnswerInPieces(Client, Reply, entry);

    /// <summary>Whether the client waits, and has no reply yet.</summary>
    public bool HasBlocked { get; private set; }

    public void Begin(
        Command command, in RespRequest request, IClient client, RespWriter reply, bool mayBlock = true, byte[]? readyKey = null)
    {
        _request = request;
        Command = command;

        // Storing a reference costs a write barrier, and these three seldom change within a pipeline.
        if (Client != client || Reply != reply || Database.Number != client.Database)
        {
            (Client, Reply, Database) = (client, reply, Databases[client.Database]);
            State.Uses.IsPaused = client.IsNoTouch;
        }

        Changes = 0;
        HasFailed = false;
        HasBlocked = false;
        MayBlock = mayBlock;
        ReadyKey = readyKey;
        Hidden.Clear();
        Propagation.Begin(client.Database);
    }

    /// <summary>Executes the command and propagates its changes.</summary>
    public void Run()
    {
        // EXEC runs others in between.
        var command = Command;
        State.IsReading = command.Flags.Has(CommandFlags.ReadOnly);
        command.Method(this);
        State.IsReading = false;
        State.ShowEnded();
        if (command.IsWrite && Changes > 0)
        {
            State.Changes += Changes;
            Propagation.End(_request);
        }
    }

    /// <summary>Sets whether the client's commands leave the LRU and LFU data of keys unchanged.</summary>
    public void SetNoTouch(bool isOn) => State.Uses.IsPaused = Client.IsNoTouch = isOn;

    /// <summary>Counts changes that are invisible to clients. They wake no blocked client and break no WATCH.</summary>
    public void CountChanges(long changes) => Changes += changes;

    /// <summary>Makes the client wait until one of its keys holds a value of a type; a client that may not block gets null.</summary>
    /// <param name="type">The type.</param>
    /// <param name="firstKey">The position of the first key in the request.</param>
    /// <param name="keyCount">The number of keys.</param>
    /// <param name="deadline">The end of the wait, as <see cref="BlockingTimeout"/> reads it.</param>
    /// <param name="request">The request that is executed again when a key is ready; null for the one that runs.</param>
    /// <param name="group">The consumer group of XREADGROUP, else null.</param>
    public void Block(DataType type, int firstKey, int keyCount, long deadline, RespRequest? request = null, string? group = null)
    {
        if (!MayBlock)
        {
            Reply.WriteNullArray();
            return;
        }

        // A client that is being served and finds nothing is in line already.
        HasBlocked = true;
        if (ReadyKey is null)
        {
            host.Block(
                Client, Database,
                new BlockedRequest(Command, request ?? _request.Copy(), type, firstKey, keyCount, deadline) { ConsumerGroup = group });
        }
    }

    /// <summary>Makes the client wait until the time is over, if it may.</summary>
    public void Block(long deadline, Action<RespWriter> answer)
    {
        HasBlocked = true;
        host.Block(Client, Database, new BlockedRequest(Command, _request.Copy(), default, 0, 0, deadline) { AnswerTimeout = answer });
    }

    /// <summary>Answers an error, in Redis's words.</summary>
    public void Fail(ReadOnlySpan<byte> error)
    {
        HasFailed = true;
        ErrorCounts.Add(error);
        Reply.WriteError(error);
    }

    /// <summary>Answers an error that repeats something of the request, as <see cref="Errors.Repeated"/> has it.</summary>
    public void Fail(string error) => Fail(Errors.BytesOf(error));

    /// <summary>Answers an error that a command within this one has made, and that was counted then.</summary>
    public void FailWithin(string error)
    {
        HasFailed = true;
        Reply.WriteError(Errors.BytesOf(error));
    }

    /// <summary>Answers that a subcommand has the wrong number of arguments.</summary>
    public void FailSubcommand() => Fail(Errors.SubcommandSyntax(this[1], Command));

    /// <summary>Notes that the value of a key has changed, or is gone, and notifies the observers.</summary>
    /// <param name="key">The key.</param>
    /// <param name="kind">The class of the event.</param>
    /// <param name="name">The name of the event.</param>
    /// <param name="changes">The number of changes that the event counts for.</param>
    public void Changed(ReadOnlySpan<byte> key, KeyEvents kind, ReadOnlySpan<byte> name, long changes = 1) =>
        Changed(Database, key, kind, name, changes);

    /// <summary>
    /// Notes a change as <see cref="Changed(ReadOnlySpan{byte}, KeyEvents, ReadOnlySpan{byte}, long)"/> does, for a key in a database that
    /// is not selected.
    /// </summary>
    public void Changed(Keyspace database, ReadOnlySpan<byte> key, KeyEvents kind, ReadOnlySpan<byte> name, long changes = 1)
    {
        Changes += changes;
        host.KeyChanged(database, key, Client);
        host.Notify(kind, name, database, key);
    }

    /// <summary>Notes that libraries of functions have changed, which counts as one change.</summary>
    public void LibrariesChanged() => Changes++;

    /// <summary>Reports a new key to watching and blocked clients. It counts no change and raises no event.</summary>
    public void Came(ReadOnlySpan<byte> key) => host.KeyChanged(Database, key, Client);

    /// <summary>Removes the key of the request when nothing is left in its value: no collection is empty.</summary>
    public void RemoveIfEmpty(long count) => RemoveIfEmpty(this[1], count);

    /// <inheritdoc cref="RemoveIfEmpty(long)"/>
    public void RemoveIfEmpty(ReadOnlySpan<byte> key, long count)
    {
        if (count == 0)
        {
            Database.Remove(key);
            Notify(KeyEvents.Generic, "del"u8, key);
        }
    }

    /// <summary>Raises a further event for a key, beside that of the noted change.</summary>
    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key) => host.Notify(kind, name, Database, key);

    public void Clear(Keyspace database, long changes)
    {
        Changes += changes;
        host.DatabaseChanges(database, becomes: null);
        database.Clear();
    }

    /// <summary>
    /// Empties all databases and forgets scripts and functions that are kept, which counts for no change: what is to be there is loaded
    /// next.
    /// </summary>
    public void ClearAll()
    {
        Propagation.DataReplaced?.Invoke();
        foreach (var database in Databases)
        {
            Clear(database, changes: 0);
        }

        State.Scripts.Clear();
        State.Libraries.Clear();
    }

    /// <summary>The keyspace into which RESTORE reads a value, so that a damaged payload leaves the key as it is.</summary>
    public Keyspace? Aside { get; set; }

    /// <summary>Notes that all databases were emptied.</summary>
    public void DataCleared() => host.DataCleared(Changes);

    /// <summary>Notes that two databases are about to change places.</summary>
    public void Swapped(Keyspace first, Keyspace second)
    {
        Changes++;
        host.DatabaseChanges(first, becomes: second);
        host.DatabaseChanges(second, becomes: first);
    }

    /// <summary>Whether an argument is a word, in any case.</summary>
    public bool Is(int index, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(this[index], word);

    /// <summary>Reads an argument that is a number of 64 bits, or answers the error.</summary>
    public bool TryReadInteger(int index, out long number) => TryReadInteger(index, Errors.NotAnInteger, out number);

    /// <inheritdoc cref="TryReadInteger(int, out long)"/>
    public bool TryReadInteger(int index, ReadOnlySpan<byte> error, out long number)
    {
        if (IntegerText.TryParse(this[index], out number))
        {
            return true;
        }

        Fail(error);
        return false;
    }

    /// <summary>Reads how many are wanted, which the caller may negate, or answers the error.</summary>
    public bool TryReadCount(int index, out long count)
    {
        if (!TryReadInteger(index, out count))
        {
            return false;
        }

        if (count != long.MinValue)
        {
            return true;
        }

        Fail(Errors.NotACount);
        return false;
    }

    /// <summary>Reads an argument that is a number and no less than a bound; else answers an error for either.</summary>
    public bool TryReadAtLeast(int index, long least, ReadOnlySpan<byte> error, out long number)
    {
        if (!TryReadInteger(index, error, out number))
        {
            return false;
        }

        if (number < least)
        {
            Fail(error);
        }

        return number >= least;
    }

    /// <summary>Reads an argument that is a number of 32 bits, or answers the error.</summary>
    public bool TryReadInt32(int index, out int number)
    {
        number = 0;
        if (!TryReadInteger(index, out var wide))
        {
            return false;
        }

        if (wide is < int.MinValue or > int.MaxValue)
        {
            Fail(Errors.NotAnInt32);
            return false;
        }

        number = (int)wide;
        return true;
    }

    /// <summary>Finds a key. Answers the error, and false, when it holds another type; the entry may be none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="type">The type.</param>
    /// <param name="entry">The key's entry.</param>
    /// <param name="isRead">Whether a command that changes data only reads this key.</param>
    public bool TryFind(ReadOnlySpan<byte> key, DataType type, out Entry entry, bool isRead = false)
    {
        entry = Database.Find(key);
        if (isRead)
        {
            Database.CountRead(key, !entry.IsNone);
        }

        return IsOf(type, entry);
    }

    /// <summary>Whether an entry holds a type, or is missing; else the error is answered.</summary>
    public bool IsOf(DataType type, Entry entry)
    {
        if (entry.IsNone || entry.Type == type)
        {
            return true;
        }

        Fail(Errors.WrongType);
        return false;
    }
}
