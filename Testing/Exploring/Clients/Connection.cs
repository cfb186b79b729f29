using System.Buffers.Text;
using System.Text;
using RaftNode.Network;
using RaftNode.Server.Sessions;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Connects a client's socket to its server session, and holds its commands until they are scheduled.</summary>
internal sealed class Connection(Client client, INetworkSocket socket, int token, SteppedServer server)
{
    private readonly (MemorySocket Socket, Session Session) _server = server.Connect();
    private readonly RespRequestReader _reader = new();
    private readonly Queue<ReadOnlyMemory<byte>> _unsent = [];
    private readonly List<(Request Request, Action Restore)> _parked = [];
    private ReadOnlyMemory<byte> _sending;
    private Call? _lastCall;
    private List<Request>? _transaction;

    public Client Client => client;

    public INetworkSocket Socket => socket;

    public int Token => token;

    /// <summary>Gets the server's side of the connection.</summary>
    public MemorySocket Server => _server.Socket;

    public Queue<Request> Held { get; } = [];

    /// <summary>Gets the commands that have been set aside, so that later commands can run first.</summary>
    public IEnumerable<Request> Parked => _parked.Select(parked => parked.Request);

    /// <summary>Gets the call that a new command would have to wait for, or null if the connection is free.</summary>
    public Call? Occupant => IsBlocked ? _lastCall : Held.TryPeek(out var next) ? next.Call : null;

    /// <summary>Gets a value indicating whether the client has sent a <c>WATCH</c> whose transaction hasn't ended.</summary>
    public bool IsWatching => Watched.Count > 0 || Held.Any(request => request.Name == "WATCH");

    /// <summary>Gets a value indicating whether the held commands can be set aside, which excludes transactions.</summary>
    /// <remarks>StackExchange.Redis sends <c>INFO</c> by itself after a <c>READONLY</c> error.</remarks>
    public bool CanPark => !IsBlocked && !IsWatching && Held.All(request => request is { UsesData: true, Call: not null, Name: not "EXEC" }
        or { Name: "PING" or "SCRIPT" or "SELECT" or "INFO" });

    /// <summary>Gets the keys that the connection is watching.</summary>
    public HashSet<Key> Watched { get; } = [];

    /// <summary>Gets the database of the next command. A parked command keeps its database if the client selects another.</summary>
    public int Database => Held.TryPeek(out var next) && next.Database is { } parked ? parked : _server.Session.Database;

    public bool IsBlocked => _server.Session.Blocked is not null;

    /// <summary>Gets the next command if it's a step that can be scheduled; otherwise, null.</summary>
    public Request? Next => !IsBlocked && !client.IsStopped && Held.TryPeek(out var next) && next.Call is not null ? next : null;

    /// <summary>Gets or sets a value indicating whether the connection is waiting for its socket to become writable.</summary>
    public bool IsSending { get; set; }

    /// <summary>Returns the number of an actor's held and parked commands.</summary>
    public int Count(Actor actor)
    {
        var count = _parked.Count == 0 ? 0 : Parked.Count(request => request.Call!.Actor == actor);
        foreach (var request in Held)
        {
            count += request.Call?.Actor == actor ? 1 : 0;
        }

        return count;
    }

    /// <summary>Reads the commands that have arrived. Returns false if the client has closed the connection.</summary>
    /// <param name="onStep">Called for each command that is a step. It returns the call that sent the command.</param>
    public bool Receive(Func<Connection, Call> onStep)
    {
        var count = socket.Receive(_reader.GetBuffer().Span);
        _reader.Advance(Math.Max(count, 0));
        try
        {
            while (_reader.TryRead(out var parsed))
            {
                var request = new Request(parsed, server.FindCommand(parsed));
                request.Call = IsStep(request) ? onStep(this) : null;
                Held.Enqueue(request);
            }
        }
        catch (RespProtocolException)
        {
            return false;
        }

        return count != 0;
    }

    /// <summary>Sets the held steps aside, and removes them from the client's queue. The other commands stay in both queues.</summary>
    public void Park(ReplyQueue replies)
    {
        var database = _server.Session.Database;
        for (var count = Held.Count; count > 0; count--)
        {
            var (request, restore) = (Held.Dequeue(), replies.Withdraw());
            if (request.Call is null)
            {
                database = request is { Name: "SELECT", Arguments: [_, var text] } && Utf8Parser.TryParse(text, out int selected, out _)
                    ? selected
                    : database;
                Held.Enqueue(request);
                restore();
            }
            else
            {
                // A command that was parked before is the actor's oldest.
                _parked.Insert(request.Database is null ? _parked.Count : 0, (request, restore));
                request.Database ??= database;
            }
        }
    }

    /// <summary>Puts back an actor's oldest parked command.</summary>
    public void Unpark(Actor? actor)
    {
        var index = _parked.FindIndex(parked => parked.Request.Call!.Actor == actor);
        Held.Enqueue(_parked[index].Request);
        _parked[index].Restore();
        _parked.RemoveAt(index);
    }

    public void UnparkAll() => Parked.ToList().ForEach(request => Unpark(request.Call!.Actor));

    /// <summary>Runs the first held command on the server.</summary>
    /// <inheritdoc cref="SteppedServer.Run" path="/param"/>
    public void Forward(Footprint? footprint = null, int? seed = null)
    {
        var (request, selected) = (Held.Dequeue(), _server.Session.Database);
        (_lastCall, _server.Session.Database) = (request.Call, request.Database ?? selected);
        Server.Write(request.Arguments);

        // Run the commands of a handshake together, which is faster.
        if (request.Call is not null || !Held.TryPeek(out var next) || next.Call is not null)
        {
            server.Run(footprint, seed);
        }

        _server.Session.Database = request.Database is null ? _server.Session.Database : selected;
        Watched.UnionWith(request.Name == "WATCH" ? request.GetKeys(Database) : []);
        if (request.Name is "EXEC" or "DISCARD" or "UNWATCH")
        {
            Watched.Clear();
        }
    }

    /// <summary>Removes the first held command, and returns the reply with which Redis would reject it.</summary>
    public byte[] Reject(string error)
    {
        if (Held.Dequeue().Name == "EXEC")
        {
            Server.Write(["DISCARD"u8.ToArray()]);
            server.Run();
            Server.TakeOutput();
            Watched.Clear();
            error = $"EXECABORT Transaction discarded because of: {error}";
        }

        return Encoding.ASCII.GetBytes($"-{error}\r\n");
    }

    /// <summary>Sends bytes to the client in order. Returns false if the socket's buffer is full and some bytes remain queued.</summary>
    public bool Send(ReadOnlyMemory<byte> bytes)
    {
        _unsent.Enqueue(bytes);
        while (!_sending.IsEmpty || _unsent.TryDequeue(out _sending))
        {
            var count = _sending.IsEmpty ? -1 : socket.Send(_sending.Span);
            if (count == 0)
            {
                return false;
            }

            _sending = count < 0 ? default : _sending[count..];
        }

        return true;
    }

    /// <summary>Determines whether a command is a step. A transaction is one step, and so is a new subscription.</summary>
    private bool IsStep(Request request)
    {
        if (request.Name is "MULTI" or "EXEC" or "DISCARD")
        {
            (request.Queued, _transaction) = (_transaction ?? [], request.Name == "MULTI" ? [] : null);
            return request.Name == "EXEC";
        }

        _transaction?.Add(request);

        // Clients resubscribe automatically after a reconnection, so only the first subscription to a channel is a step.
        var channels = client.Channels.Count;
        client.Channels.UnionWith(request.IsSubscription ? request.Arguments.Skip(1).Select(Encoding.Latin1.GetString) : []);
        return _transaction is null && (request.UsesData || client.Channels.Count > channels);
    }
}
