using System.Text;
using RaftNode.Network;
using RaftNode.Server.Sessions;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Connects a client's socket to its server session, and holds its commands until they are scheduled.</summary>
internal sealed class Connection(Client client, INetworkSocket socket, int token, SteppedServer server)
{
    private readonly (MemorySocket Socket, Session Session) _server = server.Connect();
    private readonly RespRequestReader _reader = new();
    private readonly Queue<ReadOnlyMemory<byte>> _unsent = [];
    private ReadOnlyMemory<byte> _sending;
    private List<Request>? _transaction;

    public Client Client => client;

    public INetworkSocket Socket => socket;

    public int Token => token;

    /// <summary>Gets the server's side of the connection.</summary>
    public MemorySocket Server => _server.Socket;

    public Queue<Request> Held { get; } = [];

    /// <summary>Gets the keys that the connection is watching.</summary>
    public HashSet<Key> Watched { get; } = [];

    public int Database => _server.Session.Database;

    public bool IsBlocked => _server.Session.Blocked is not null;

    /// <summary>Gets the next command if it's a step that can be scheduled; otherwise, null.</summary>
    public Request? Next => !IsBlocked && !client.IsStopped && Held.TryPeek(out var next) && next.Call is not null ? next : null;

    /// <summary>Gets or sets a value indicating whether the connection is waiting for its socket to become writable.</summary>
    public bool IsSending { get; set; }

    /// <summary>Reads the commands that have arrived. Returns false if the client has closed the connection.</summary>
    /// <param name="onStep">Called for each command that is a step. It returns the call that sent the command.</param>
    public bool Receive(Func<Client, Call> onStep)
    {
        var count = socket.Receive(_reader.GetBuffer().Span);
        _reader.Advance(Math.Max(count, 0));
        try
        {
            while (_reader.TryRead(out var parsed))
            {
                var request = new Request(parsed, server.FindCommand(parsed));
                request.Call = IsStep(request) ? onStep(client) : null;
                Held.Enqueue(request);
            }
        }
        catch (RespProtocolException)
        {
            return false;
        }

        return count != 0;
    }

    /// <summary>Writes the first held command to the server. Call <see cref="SteppedServer.Run"/> to execute it.</summary>
    public void Forward()
    {
        var request = Held.Dequeue();
        Server.Write(request.Arguments);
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
