using System.Text;
using RaftNode.Commands.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Gives a command handler access to its arguments, the databases, the current time, and the reply writer. A single instance is reused for
/// consecutive commands.
/// </summary>
internal sealed class CommandContext(
    StoreState state, IReadOnlyList<Keyspace> databases, StoreSettings settings, Propagation propagation, ICommandHost host)
{
    private RespRequest _request;

    /// <summary>The number of arguments in the request, including the command name.</summary>
    public int Count => _request.Count;

    /// <summary>The current request. It is valid only until the command completes.</summary>
    public RespRequest Request => _request;

    /// <summary>Gets the request argument at the given index. The span is valid only until the command completes.</summary>
    public ReadOnlySpan<byte> this[int index] => _request[index];

    /// <summary>The definition of the command being executed.</summary>
    public Command Command { get; private set; } = null!;

    public IClient Client { get; private set; } = null!;

    public RespWriter Reply { get; private set; } = null!;

    /// <summary>The database that the client has selected.</summary>
    public Keyspace Database { get; private set; } = null!;

    public IReadOnlyList<Keyspace> Databases { get; } = databases;

    public StoreState State { get; } = state;

    public StoreSettings Settings { get; } = settings;

    /// <summary>
    /// The maximum length of a string value, in bytes. The configured limit is ignored during log replay, because the server that accepted
    /// the writes may have had a different limit.
    /// </summary>
    public int MaxStringBytes => State.IsReplaying ? StoreSettings.StringBytesLimit : Settings.MaxStringBytes;

    /// <summary>The random number generator for commands that select random keys or elements.</summary>
    public Random Random { get; set; } = new();

    /// <summary>The current time, in Unix milliseconds.</summary>
    public long Now => State.Now;

    /// <summary>
    /// The number of changes that the command has made. A write command is propagated verbatim only if this number is greater than 0.
    /// </summary>
    public long Changes { get; private set; }

    /// <summary>Propagates the command's changes to the AOF, replicas, or the Raft log.</summary>
    public Propagation Propagation { get; } = propagation;

    /// <summary>The error reply counters, accumulated over all commands.</summary>
    public ErrorCounts ErrorCounts { get; init; } = new();

    /// <summary>The indexes of sensitive arguments, such as passwords, that MONITOR and SLOWLOG must redact.</summary>
    public List<int> RedactedArguments { get; } = [];

    /// <summary>Whether the command has replied with an error.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>
    /// Whether the command is allowed to block the client. False in a transaction, in a script, in RAFT.ONCE, and during log replay.
    /// </summary>
    public bool MayBlock { get; private set; }

    /// <summary>
    /// Whether the command is running in a transaction or in another context that can't block, such as a script or log replay.
    /// </summary>
    public bool IsInTransaction => !MayBlock;

    /// <summary>Whether the command was called from a script or function.</summary>
    public bool IsInScript { get; set; }

    /// <summary>
    /// The key that became ready, if a blocked client's request is being retried. Null when a request runs for the first time.
    /// </summary>
    public byte[]? ReadyKey { get; private set; }

    /// <summary>
    /// Enforces the client output buffer limits while a reply of unbounded length is being written. Returns false if the command can stop
    /// writing the reply.
    /// </summary>
    public bool TryContinueReply() => host.TryContinueReply(Client, Reply);

    /// <summary>
    /// Tries to stream a large string value to the client in chunks. Returns false if the caller must write the reply itself.
    /// </summary>
    public bool TryStreamReply(Entry entry) =>
        entry.ValueLength >= DetachedString.MinBytes && MayBlock && host.TryStreamReply(Client, Reply, entry);

    /// <summary>Whether the command has blocked the client instead of replying.</summary>
    public bool HasBlocked { get; private set; }

    public void Begin(
        Command command, in RespRequest request, IClient client, RespWriter reply, bool mayBlock = true, byte[]? readyKey = null)
    {
        _request = request;
        Command = command;

        // Skip the assignments when nothing has changed. Storing a reference incurs a GC write barrier, and these references rarely change
        // within a pipeline.
        if (Client != client || Reply != reply || Database.Number != client.Database)
        {
            (Client, Reply, Database) = (client, reply, Databases[client.Database]);
            State.AccessTracker.IsPaused = client.IsNoTouch;
        }

        Changes = 0;
        HasFailed = false;
        HasBlocked = false;
        MayBlock = mayBlock;
        ReadyKey = readyKey;
        RedactedArguments.Clear();
        Propagation.Begin(client.Database);
    }

    /// <summary>Executes the command and propagates its changes.</summary>
    public void Run()
    {
        // Copy the command to a local, because EXEC overwrites the property while it runs the queued commands.
        var command = Command;
        State.IsReading = command.Flags.Has(CommandFlags.ReadOnly);
        command.Handler(this);
        State.IsReading = false;
        State.UnhideExpired();
        if (command.IsWrite && Changes > 0)
        {
            State.Changes += Changes;
            Propagation.End(_request);
        }
    }

    /// <summary>Sets whether the client's commands leave the LRU and LFU data of keys unchanged.</summary>
    public void SetNoTouch(bool isOn) => State.AccessTracker.IsPaused = Client.IsNoTouch = isOn;

    /// <summary>Adds to the change count without waking blocked clients, invalidating a WATCH, or raising a keyspace event.</summary>
    public void CountChanges(long changes) => Changes += changes;

    /// <summary>
    /// Blocks the client until one of the keys holds a value of the given type. If blocking isn't allowed, replies with null instead.
    /// </summary>
    /// <param name="type">The type of value to wait for.</param>
    /// <param name="firstKey">The index of the first key in the request.</param>
    /// <param name="keyCount">The number of keys.</param>
    /// <param name="deadline">The deadline in Unix milliseconds, or <see cref="BlockingTimeout.Never"/>.</param>
    /// <param name="request">The request to retry when a key is ready, or null to retry the current request.</param>
    /// <param name="group">The consumer group for XREADGROUP, or null for other commands.</param>
    public void Block(DataType type, int firstKey, int keyCount, long deadline, RespRequest? request = null, string? group = null)
    {
        if (!MayBlock)
        {
            Reply.WriteNullArray();
            return;
        }

        // If this is a retry of a blocked request, the client is still in the wait queue and must not be added again.
        HasBlocked = true;
        if (ReadyKey is null)
        {
            host.Block(
                Client, Database,
                new BlockedRequest(Command, request ?? _request.Copy(), type, firstKey, keyCount, deadline) { ConsumerGroup = group });
        }
    }

    /// <summary>Blocks the client without waiting on any key. When the deadline passes, the callback writes the reply.</summary>
    public void Block(long deadline, Action<RespWriter> writeReply)
    {
        HasBlocked = true;
        host.Block(
            Client, Database, new BlockedRequest(Command, _request.Copy(), default, 0, 0, deadline) { WriteTimeoutReply = writeReply });
    }

    /// <summary>Replies with an error and updates the error counters.</summary>
    public void Fail(ReadOnlySpan<byte> error)
    {
        HasFailed = true;
        ErrorCounts.Add(error);
        Reply.WriteError(error);
    }

    /// <summary>Replies with an error that may quote request arguments decoded by <see cref="Errors.Quote"/>.</summary>
    public void Fail(string error) => Fail(Errors.GetBytes(error));

    /// <summary>Replies with an error from a nested command, without counting the error a second time.</summary>
    public void FailNested(string error)
    {
        HasFailed = true;
        Reply.WriteError(Errors.GetBytes(error));
    }

    /// <summary>Replies with the "unknown subcommand or wrong number of arguments" error.</summary>
    public void FailSubcommand() => Fail(Errors.SubcommandSyntax(this[1], Command));

    /// <summary>Records that a key was modified or deleted, and raises a keyspace event.</summary>
    /// <param name="key">The key that changed.</param>
    /// <param name="kind">The class of the event.</param>
    /// <param name="name">The name of the event.</param>
    /// <param name="changes">The amount to add to the change count.</param>
    public void Changed(ReadOnlySpan<byte> key, KeyEvents kind, ReadOnlySpan<byte> name, long changes = 1) =>
        Changed(Database, key, kind, name, changes);

    /// <summary>Records that a key in the given database was modified or deleted, and raises a keyspace event.</summary>
    public void Changed(Keyspace database, ReadOnlySpan<byte> key, KeyEvents kind, ReadOnlySpan<byte> name, long changes = 1)
    {
        Changes += changes;
        host.KeyChanged(database, key, Client);
        host.Notify(kind, name, database, key);
    }

    /// <summary>Records a change to the function libraries by incrementing the change count.</summary>
    public void LibrariesChanged() => Changes++;

    /// <summary>Signals a key as modified to watching and blocked clients, without counting a change or raising a keyspace event.</summary>
    public void SignalKeyReady(ReadOnlySpan<byte> key) => host.KeyChanged(Database, key, Client);

    /// <summary>Deletes the key if its collection has no elements left, because Redis doesn't store empty collections.</summary>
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

    /// <summary>Raises a keyspace event without counting a change.</summary>
    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key) => host.Notify(kind, name, Database, key);

    public void Clear(Keyspace database, long changes)
    {
        Changes += changes;
        host.DatabaseReplacing(database, replacement: null);
        database.Clear();
    }

    /// <summary>
    /// Clears all databases, cached scripts, and function libraries before a new dataset is loaded. This doesn't count as a change.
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

    /// <summary>
    /// A scratch keyspace that RESTORE deserializes values into, so that a corrupt payload doesn't affect the existing key.
    /// </summary>
    public Keyspace? ScratchKeyspace { get; set; }

    /// <summary>Notifies the server that all databases were flushed.</summary>
    public void DataCleared() => host.DataCleared(Changes);

    /// <summary>Notifies the server that two databases are about to be swapped.</summary>
    public void Swapped(Keyspace first, Keyspace second)
    {
        Changes++;
        host.DatabaseReplacing(first, replacement: second);
        host.DatabaseReplacing(second, replacement: first);
    }

    /// <summary>Returns whether the argument at the given index matches a keyword, ignoring case.</summary>
    public bool Is(int index, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(this[index], word);

    /// <summary>Parses an argument as a 64-bit integer, or replies with an error.</summary>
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

    /// <summary>
    /// Parses a count argument, or replies with an error. <see cref="long.MinValue"/> is rejected so that the caller can safely negate the
    /// count.
    /// </summary>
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

    /// <summary>
    /// Parses an integer argument that has a minimum value. Replies with the given error if the argument is not an integer or is too small.
    /// </summary>
    public bool TryReadAtLeast(int index, long min, ReadOnlySpan<byte> error, out long number)
    {
        if (!TryReadInteger(index, error, out number))
        {
            return false;
        }

        if (number < min)
        {
            Fail(error);
        }

        return number >= min;
    }

    /// <summary>Parses an argument as a 32-bit integer, or replies with an error.</summary>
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

    /// <summary>Looks up a key. If the key holds a different type, replies with a WRONGTYPE error and returns false.</summary>
    /// <param name="key">The key to look up.</param>
    /// <param name="type">The expected type.</param>
    /// <param name="entry">The key's entry, or <see cref="Entry.None"/> if the key doesn't exist.</param>
    /// <param name="isRead">True if a write command only reads this key, so the lookup counts as a keyspace hit or miss.</param>
    public bool TryFind(ReadOnlySpan<byte> key, DataType type, out Entry entry, bool isRead = false)
    {
        entry = Database.Find(key);
        if (isRead)
        {
            Database.CountRead(key, !entry.IsNone);
        }

        return CheckType(type, entry);
    }

    /// <summary>Returns true if the entry doesn't exist or has the expected type. Otherwise, replies with a WRONGTYPE error.</summary>
    public bool CheckType(DataType type, Entry entry)
    {
        if (entry.IsNone || entry.Type == type)
        {
            return true;
        }

        Fail(Errors.WrongType);
        return false;
    }
}
