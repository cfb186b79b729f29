using System.Text;
using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands;

/// <summary>Runs data commands against in-memory databases, without a server.</summary>
internal sealed class CommandRunner : IStoreObserver, ICommandHost, IClient
{
    private const int DatabaseCount = 3;

    private readonly CommandTable _table;
    private readonly CommandContext _context;
    private readonly RespWriter _reply = new();

    public CommandRunner(int seed = 0)
    {
        _table = new CommandTable(DataCommands.Definitions(RdbSettings));
        State = new StoreState(this) { Now = 1_000_000 };
        Databases = [.. Enumerable.Range(0, DatabaseCount).Select(number => new Keyspace(State, number))];
        _context = new CommandContext(State, Databases, Settings, Propagation, this) { Random = new Random(seed) };
    }

    public StoreState State { get; }

    public StoreSettings Settings { get; } = new();

    public RdbSettings RdbSettings { get; } = new();

    public Keyspace[] Databases { get; }

    public Propagation Propagation { get; } = new();

    public IEnumerable<Command> Commands => _table.All;

    public long Id => 1;

    public RespVersion Version { get; set; }

    public int Database { get; set; }

    /// <summary>Runs a command the way the server does and returns the reply.</summary>
    public RespValue Run(params IReadOnlyList<byte[]> words)
    {
        RunTransaction([words]);
        var unread = _reply.Written.Span;
        return new RespReader().TryRead(ref unread, out var reply) ? reply : RespValue.Null;
    }

    /// <inheritdoc cref="Run(IReadOnlyList{byte[]})"/>
    public RespValue Run(string line) => Run(Words(line));

    /// <summary>Runs several commands as a single transaction.</summary>
    public void RunTransaction(IEnumerable<IReadOnlyList<byte[]>> requests)
    {
        _reply.Clear();
        foreach (var words in requests)
        {
            Call(CreateRequest(words));
        }

        Propagation.Complete();
    }

    /// <summary>Runs the commands repeatedly and returns whether a pass eventually completes without allocating managed memory.</summary>
    public bool RunsWithoutAllocation(params IReadOnlyList<string> lines)
    {
        // Tiered compilation optimizes hot code only after a delay. Until then, unoptimized code can allocate where optimized code doesn't.
        const int MaxAttempts = 10_000_000;
        var requests = lines.Select(line => CreateRequest(Words(line))).ToArray();
        var commands = requests.Select(request => _table.Find(request)!).ToArray();
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var start = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < requests.Length; i++)
            {
                _reply.Clear();
                _context.Begin(commands[i], requests[i], this, _reply, mayBlock: false);
                _context.Run();
            }

            if (GC.GetAllocatedBytesForCurrentThread() == start)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Splits a command line into arguments the way redis-cli does.</summary>
    public static IReadOnlyList<byte[]> Words(string line) =>
        InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words) ? [.. words] : throw new FormatException(line);

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key) => Propagation.Removed(keyspace.Number, key);

    public void ElementExpired(Keyspace keyspace, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, bool isLast) =>
        Propagation.FieldExpired(keyspace.Number, key, name);

    public void Discarded(IStoredObject value) => value.Free();

    public bool IsNoTouch { get; set; }

    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key, IClient changer)
    {
    }

    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    public void DatabaseReplacing(Keyspace keyspace, Keyspace? replacement)
    {
    }

    public void DataCleared(long changes)
    {
    }

    public void Block(IClient client, Keyspace keyspace, BlockedRequest request) =>
        throw new InvalidOperationException("The command runner does not support blocking.");

    public bool MayReadAllKeys(Command command, in RespRequest request) => true;

    public bool TryStreamReply(IClient client, RespWriter reply, Entry entry) => false;

    public bool TryContinueReply(IClient client, RespWriter reply) => !reply.IsOverflowed;

    private static RespRequest CreateRequest(IReadOnlyList<byte[]> words)
    {
        var writer = new RespWriter();
        writer.WriteArrayHeader(words.Count);
        foreach (var word in words)
        {
            writer.WriteBulkString(word);
        }

        var reader = new RespRequestReader();
        var length = writer.WrittenCount;
        for (var written = 0; written < length;)
        {
            var buffer = reader.GetBuffer();
            var count = Math.Min(buffer.Length, length - written);
            writer.Written.Slice(written, count).CopyTo(buffer);
            reader.Advance(count);
            written += count;
        }

        return reader.TryRead(out var request) ? request : throw new FormatException("The request is not valid RESP.");
    }

    private void Call(RespRequest request)
    {
        var command = _table.Find(request) ?? throw new FormatException($"Unknown command {Encoding.UTF8.GetString(request[0])}.");
        Assert.True(command.Accepts(request.Count), $"{command.Name} does not accept {request.Count} arguments");
        _context.Begin(command, request, this, _reply, mayBlock: false);
        _context.Run();
    }
}
