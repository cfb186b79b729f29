using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Blocking;

/// <summary>
/// The clients whose command found nothing and that wait, for a key or for the time to be over. The dispatcher executes the command again
/// when a key may serve it, so that all effects are those of the command that does not wait.
/// </summary>
internal sealed class BlockedClients(Outputs outputs, ClientHolds holds)
{
    private readonly Dictionary<Session, BlockedClient> _clients = [];
    private readonly WaitingLines _lines = new();
    private readonly SortedSet<BlockedClient> _deadlines = new(Comparer<BlockedClient>.Create(ByDeadline));
    private long _lastNumber;

    private static ReadOnlySpan<byte> Unblocked => "UNBLOCKED client unblocked via CLIENT UNBLOCK"u8;

    /// <summary>The error for a blocked client of a server that takes no more writes.</summary>
    public static ReadOnlySpan<byte> Demoted =>
        "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"u8;

    /// <summary>The number of clients that wait.</summary>
    public int Count => _clients.Count;

    public IEnumerable<BlockedClient> All => _clients.Values;

    /// <summary>The number of clients that wait until a time.</summary>
    public int CountWithDeadline => _deadlines.Count;

    /// <summary>Whether a key is ready for which clients wait.</summary>
    public bool HasReady => _lines.HasReady;

    /// <summary>The earliest deadline of a blocked client, in milliseconds of Unix time; null when no client has one.</summary>
    public long? NextDeadline => _deadlines.Min?.Request.Deadline;

    /// <summary>Makes a client wait; what it sends meanwhile is left unread.</summary>
    public void Block(Session session, Keyspace keyspace, BlockedRequest request)
    {
        var client = new BlockedClient(session, request, ++_lastNumber);
        session.Blocked = request;
        _clients.Add(session, client);
        for (var i = 0; i < request.KeyCount; i++)
        {
            _lines.Join(client, keyspace, request.Request[request.FirstKey + i]);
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
            _lines.KeyChanged(keyspace, key);
        }
    }

    /// <summary>A key is about to expire or to be evicted.</summary>
    public void KeyLost(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (Count > 0)
        {
            _lines.KeyLost(keyspace, key);
        }
    }

    /// <summary>A database is about to be swapped with another one, or emptied.</summary>
    public void DatabaseBecomes(Keyspace keyspace, Keyspace? other)
    {
        if (Count > 0)
        {
            _lines.DatabaseBecomes(keyspace, other);
        }
    }

    /// <inheritdoc cref="WaitingLines.Next"/>
    public (BlockedClient Client, WaitedKey Key)? Next() => _lines.Next();

    /// <summary>Resumes a client that has its reply.</summary>
    public void Release(Session session)
    {
        Forget(session);
        session.Span?.Stop();
        session.Span = null;
        session.CommandEnded();
        holds.Resume(session);
    }

    /// <summary>Answers the clients whose deadline has passed.</summary>
    public void TimeOut(long now)
    {
        while (_deadlines.Min is { } client && client.Request.Deadline <= now)
        {
            TimeOut(client);
        }
    }

    /// <summary>Ends the waiting of a client, as if its time were over or with an error; false when it does not wait.</summary>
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

    /// <summary>Ends the waiting of a client that waits, with an error.</summary>
    public void Unblock(Session session, ReadOnlySpan<byte> error)
    {
        outputs.Fail(outputs.ReplyTo(session), error);
        session.Blocked!.Command.Statistics.Failed++;
        Release(session);
    }

    /// <summary>A client does not wait any more, if it did.</summary>
    public void Forget(Session session)
    {
        if (_clients.Remove(session, out var client))
        {
            session.Blocked = null;
            _lines.Leave(client);
            _deadlines.Remove(client);
        }
    }

    private static int ByDeadline(BlockedClient left, BlockedClient right)
    {
        var order = left.Request.Deadline.CompareTo(right.Request.Deadline);
        return order != 0 ? order : left.Number.CompareTo(right.Number);
    }

    private void TimeOut(BlockedClient client)
    {
        client.Session.TellsOfData = true;
        client.Request.AnswerTimeout(outputs.ReplyTo(client.Session));
        Release(client.Session);
    }
}
