using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Commands;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.InProcess;

namespace RedisTopologies.Testing.Exploring.Server;

/// <summary>Holds a key's value in the format of <c>DUMP</c>, and its expiration time or 0.</summary>
internal sealed record SavedKey(byte[] Value, long ExpiresAt);

/// <summary>
/// Runs a RaftNode server on the calling thread. The server is idle between calls, and its clock advances only on request.
/// </summary>
internal sealed class SteppedServer : IDisposable
{
    private readonly ServerResources _resources = new();
    private readonly MemoryMachine _machine = new();
    private readonly RedisServer _server;
    private readonly FootprintRecorder _recorder;
    private readonly (MemorySocket Socket, Session Session) _admin;
    private long _rewound;

    public SteppedServer()
    {
        string[] settings = ["port 0", "save \"\"", "busy-wait-microseconds 0", $"dir {ConfigurationLine.Quote(_resources.DirectoryPath)}"];
        var setup = ServerSetup.Read(new CommandLine(null, [.. settings.Select(line => (line, "default"))]));
        _server = RedisServer.Create(setup, machine: _machine, NullLogger.Instance);
        _server.Open();
        _server.Context.AreTicksPaused = true;
        _recorder = new FootprintRecorder(_server.Commands);
        _server.Context.KeyspaceEvents.Subscribe(_recorder);
        _admin = Connect();
    }

    /// <summary>Gets the server's time, in Unix milliseconds.</summary>
    public long Now => _machine.Now;

    /// <summary>Gets the time at which the first blocking command times out, or null if none has a timeout.</summary>
    public long? NextTimeout => _server.Context.Blocked.NextDeadline;

    public Command? FindCommand(in RespRequest request) => _server.Commands.Find(request);

    /// <summary>Deletes all data, and sets the clock to the current time. Returns false if a client has shut down the server.</summary>
    public bool TryReset()
    {
        if (_server.Context.IsStopped)
        {
            return false;
        }

        (_machine.Now, _rewound) = (TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), 0);
        Run(seed: -1);
        Execute(0, "FLUSHALL");
        Execute(0, "SCRIPT", "FLUSH");
        Execute(0, "FUNCTION", "FLUSH");
        return true;
    }

    public (MemorySocket Socket, Session Session) Connect()
    {
        var socket = new MemorySocket();
        _server.Admit(socket);
        return (socket, _server.Context.Sessions.All.Last());
    }

    /// <summary>Serves the requests that have been written to the sockets.</summary>
    /// <param name="footprint">Receives the keys that the requests use, or null.</param>
    /// <param name="seed">The seed for commands such as <c>SPOP</c>, whose results must not depend on other actors, or null.</param>
    public void Run(Footprint? footprint = null, int? seed = null)
    {
        _server.Context.Context.Random = seed is null ? _server.Context.Context.Random : new(seed.Value);
        _server.Context.Services.Observer.Executed = _recorder.OnExecuted;
        _recorder.Footprint = footprint;
        do
        {
            _server.RunOnce();
        }
        while ((_machine.HasWork || _server.IsCutShort) && !_server.Context.IsStopped);
        _recorder.Footprint = null;
    }

    /// <summary>Moves the clock forward, which expires keys and times out blocking commands.</summary>
    /// <param name="time">The new time, in Unix milliseconds.</param>
    /// <param name="footprint">Receives the keys that expire, or null.</param>
    public void AdvanceTo(long time, Footprint? footprint = null)
    {
        _machine.Now = time;
        Run();
        foreach (var key in ListKeys().Where(key => key.Value is > 0 and var expiresAt && expiresAt < time))
        {
            Execute(key.Key.Database, "EXISTS", key.Key.Name);
            footprint?.Writes.Add($"{key.Key}");
        }
    }

    /// <summary>Sets the clock back to the start of the minute. Any thread can call this method.</summary>
    public void Rewind()
    {
        var distance = Now % TimeSpan.MillisecondsPerMinute;
        _machine.Now -= distance;
        Interlocked.Add(ref _rewound, distance);
    }

    /// <summary>Restores the TTLs that the keys had before <see cref="Rewind"/>.</summary>
    public void CompleteRewind()
    {
        var distance = Interlocked.Exchange(ref _rewound, 0);
        foreach (var (key, expiresAt) in distance == 0 ? [] : ListKeys().Where(key => key.Value > 0))
        {
            Execute(key.Database, "PEXPIREAT", key.Name, (expiresAt - distance).ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Returns the expiration time of a key, 0 if it has none, or null if the key doesn't exist.</summary>
    public long? GetExpiration(Key key) =>
        _server.Context.Databases[key.Database].Inspect(key.Bytes) is { IsNone: false } entry ? entry.ExpiresAt : null;

    /// <summary>Returns every key with its expiration time, or with 0 if it has none.</summary>
    public Dictionary<Key, long> ListKeys()
    {
        Dictionary<Key, long> keys = [];
        foreach (var database in _server.Context.Databases.Where(database => database.Count > 0))
        {
            List<Address> blocks = [];
            for (var cursor = database.Scan(0, blocks); cursor != 0;)
            {
                cursor = database.Scan(cursor, blocks);
            }

            blocks.ForEach(block => keys[new(database.Number, new Entry(block).Key)] = new Entry(block).ExpiresAt);
        }

        return keys;
    }

    public void Delete(Key key) => Execute(key.Database, "DEL", key.Name);

    public Dictionary<Key, SavedKey> Save() =>
        ListKeys().ToDictionary(key => key.Key, key => new SavedKey(Execute(key.Key.Database, "DUMP", key.Key.Name).AsBytes(), key.Value));

    /// <summary>Replaces all data with a copy that <see cref="Save"/> returned.</summary>
    public void Restore(Dictionary<Key, SavedKey> saved)
    {
        Execute(0, "FLUSHALL");
        foreach (var (key, (value, expiresAt)) in saved)
        {
            var time = expiresAt.ToString(CultureInfo.InvariantCulture);
            Execute(key.Database, "RESTORE", key.Name, time, Encoding.Latin1.GetString(value), "ABSTTL");
        }
    }

    public void Dispose()
    {
        _server.Release();
        SpinWait.SpinUntil(() => _server.Context.Reclaimer.Pending == 0);
        _resources.Dispose();
    }

    private RespValue Execute(int database, params string[] command)
    {
        _admin.Session.Database = database;
        _admin.Socket.Write(Array.ConvertAll(command, Encoding.Latin1.GetBytes));
        Run();
        ReadOnlySpan<byte> output = _admin.Socket.TakeOutput();
        return new RespReader().TryRead(ref output, out var reply) && !reply.IsError
            ? reply
            : throw new InvalidOperationException($"The explorer's {command[0]} command failed ({reply}). Don't reconfigure its server.");
    }
}
