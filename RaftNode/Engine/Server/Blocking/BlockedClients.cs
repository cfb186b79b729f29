using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>Manages the clients that are blocked until a key is ready or a timeout expires.</summary>
/// <remarks>
/// When a key becomes ready, the dispatcher executes the blocked command again, so the command has the same effects as if it had never
/// blocked.
/// </remarks>
internal sealed class BlockedClients(OutputBuffers outputs, ClientHolds holds)
{
    private readonly Dictionary<Session, BlockedClient> _clients = [];
    private readonly WaitQueues _queues = new();
    private readonly SortedSet<BlockedClient> _deadlines = new(Comparer<BlockedClient>.Create(CompareDeadlines));
    private long _lastSequence;

    private static ReadOnlySpan<byte> Unblocked => "UNBLOCKED client unblocked via CLIENT UNBLOCK"u8;

    /// <summary>Gets the error that is sent to blocked clients when the server stops accepting writes.</summary>
    public static ReadOnlySpan<byte> Demoted =>
        "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"u8;

    /// <summary>Gets the number of blocked clients.</summary>
    public int Count => _clients.Count;

    public IEnumerable<BlockedClient> All => _clients.Values;

    /// <summary>Gets the number of blocked clients that have a timeout.</summary>
    public int CountWithDeadline => _deadlines.Count;

    /// <summary>Gets a value indicating whether any key with blocked clients is ready.</summary>
    public bool HasReady => _queues.HasReady;

    /// <summary>
    /// Gets the earliest deadline of any blocked client as a Unix time in milliseconds, or null if no client has a timeout.
    /// </summary>
    public long? NextDeadline => _deadlines.Min?.Request.Deadline;

    /// <summary>Blocks a client. The client's later requests aren't processed until it is unblocked.</summary>
    public void Block(Session session, Keyspace keyspace, BlockedRequest request)
    {
        var client = new BlockedClient(session, request, ++_lastSequence);
        session.Blocked = request;
        _clients.Add(session, client);
        for (var i = 0; i < request.KeyCount; i++)
        {
            _queues.Add(client, keyspace, request.Request[request.FirstKey + i]);
        }

        if (request.Deadline != BlockingTimeout.Never)
        {
            _deadlines.Add(client);
        }
    }

    public void KeyChanged(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (Count > 0)
        {
            _queues.KeyChanged(keyspace, key);
        }
    }

    /// <summary>Handles a key that is about to expire or be evicted.</summary>
    public void KeyRemoving(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (Count > 0)
        {
            _queues.KeyRemoving(keyspace, key);
        }
    }

    /// <summary>Handles a database that is about to be swapped with another database or flushed.</summary>
    public void DatabaseReplacing(Keyspace keyspace, Keyspace? other)
    {
        if (Count > 0)
        {
            _queues.DatabaseReplacing(keyspace, other);
        }
    }

    /// <inheritdoc cref="WaitQueues.Next"/>
    public (BlockedClient Client, BlockingKey Key)? Next() => _queues.Next();

    /// <summary>Unblocks a client after its reply has been written.</summary>
    public void Release(Session session)
    {
        Forget(session);
        session.Span?.Stop();
        session.Span = null;
        session.CommandEnded();
        holds.Resume(session);
    }

    /// <summary>Sends a timeout reply to each client whose deadline has passed.</summary>
    public void TimeOut(long now)
    {
        while (_deadlines.Min is { } client && client.Request.Deadline <= now)
        {
            TimeOut(client);
        }
    }

    /// <summary>Unblocks a client with either a timeout reply or an error. Returns false if the client isn't blocked.</summary>
    public bool TryUnblock(Session session, bool withError)
    {
        if (!_clients.TryGetValue(session, out var client))
        {
            return false;
        }

        if (withError)
        {
            Unblock(session, Unblocked);
        }
        else
        {
            TimeOut(client);
        }

        return true;
    }

    /// <summary>Unblocks a blocked client with the specified error.</summary>
    public void Unblock(Session session, ReadOnlySpan<byte> error)
    {
        outputs.Fail(outputs.ReplyTo(session), error);
        session.Blocked!.Command.Statistics.Failed++;
        Release(session);
    }

    /// <summary>Removes a client from the blocked clients. Does nothing if the client isn't blocked.</summary>
    public void Forget(Session session)
    {
        if (_clients.Remove(session, out var client))
        {
            session.Blocked = null;
            _queues.Remove(client);
            _deadlines.Remove(client);
        }
    }

    private static int CompareDeadlines(BlockedClient left, BlockedClient right)
    {
        var order = left.Request.Deadline.CompareTo(right.Request.Deadline);
        return order != 0 ? order : left.Sequence.CompareTo(right.Sequence);
    }

    private void TimeOut(BlockedClient client)
    {
        client.Session.RevealsData = true;
        client.Request.WriteTimeoutReply(outputs.ReplyTo(client.Session));
        Release(client.Session);
    }
}
