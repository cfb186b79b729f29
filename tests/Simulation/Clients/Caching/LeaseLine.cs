using RedisLib.NearCaching;
using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Mutants;
using Simulation.Nodes;

namespace Simulation.Clients.Caching;

/// <summary>The connection that a caching client uses to renew leases and to receive and acknowledge invalidations.</summary>
internal sealed class LeaseLine
{
    private readonly ClientProcess _process;
    private readonly CacheTable _table;
    private readonly Connection _connection;
    private readonly LineWay _pushes;
    private readonly Queue<Action<RespValue>> _awaited = new();
    private (TimeSpan From, TimeSpan Length) _grant;
    private TimeSpan _renewAt;
    private bool _isOpen;
    private long _invalidations;
    private bool _isBroken;

    public LeaseLine(Life life, SimulatedNode node, string name, ClientProcess process, CacheTable table, Action<long> opened, Action lost)
    {
        (_process, _table, _pushes) = (process, table, process.QueueOf(ClientThread.Invalidations));
        var replies = process.QueueOf(ClientThread.Leases);
        _connection = new Connection(
            life, node, name,
            value => (value.Type == RespType.Push ? _pushes : replies).Carry(() => Take(value)), _ => _pushes.Carry(lost));
        Ask(["HELLO", "3"], _ => { });
        Ask(["RAFT.CACHE", "OPEN"], reply =>
        {
            if (reply.IsError)
            {
                ViolationException.Require(
                    reply.AsString().StartsWith("NOTLEADER ", StringComparison.Ordinal), "I6", $"OPEN failed: {reply}");
                lost();
                return;
            }

            _isOpen = true;
            opened(reply.AsInt64());
        });
    }

    public SimulatedNode Node => _connection.Node;

    public CacheLease Lease { get; } = new();

    public void RenewIfDue()
    {
        if (_isOpen && _awaited.Count == 0 && _process.Now is var sentAt && sentAt >= _renewAt)
        {
            Ask(["RAFT.CACHE", "LEASE", $"{_invalidations}"], reply =>
                Extend(_process.Has(ClientDefect.CountsFromReply) ? _process.Now : sentAt, TimeSpan.FromMilliseconds(reply.AsInt64())));
        }
    }

    public void TakeLeaseOf(LeaseLine former)
    {
        Extend(former._grant.From, former._grant.Length);
        _renewAt = _grant.From + _grant.Length;
    }

    /// <summary>Drops the connection without notifying the client.</summary>
    public void Break()
    {
        _isBroken = true;
        _connection.Close();
    }

    /// <summary>Clears the cache and then releases the lease.</summary>
    public void Close()
    {
        _table.Close(Lease);
        Ask(["RAFT.CACHE", "CLOSE"], _ => { });
        Break();
    }

    private void Extend(TimeSpan from, TimeSpan length)
    {
        (_grant, _renewAt) = ((from, length), from + (length / 2));
        Lease.Extend(from, length);
    }

    private void Ask(string[] request, Action<RespValue> answered)
    {
        if (!_isBroken)
        {
            _awaited.Enqueue(answered);
            _connection.Send(Operation.Request(request));
        }
    }

    private void Take(RespValue value)
    {
        if (Lease.IsClosed)
        {
            return;
        }

        if (value.Type != RespType.Push)
        {
            _awaited.Dequeue()(value);
            return;
        }

        if (_process.Has(ClientDefect.AcknowledgesFirst))
        {
            _pushes.Carry(() => Remove(value.AsArray()[1]));
        }
        else
        {
            Remove(value.AsArray()[1]);
        }

        Ask(["RAFT.CACHE", "ACK", $"{++_invalidations}"], static reply => ViolationException.Require(!reply.IsError, "I6", $"{reply}"));
    }

    private void Remove(RespValue keys)
    {
        if (keys.IsNull)
        {
            _table.InvalidateAll(Lease);
            return;
        }

        foreach (var key in keys.AsArray())
        {
            _table.Invalidate(key.AsBytes());
        }
    }
}
