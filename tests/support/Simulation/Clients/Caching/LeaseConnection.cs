using RedisLib.NearCaching;
using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Mutants;
using Simulation.Nodes;

namespace Simulation.Clients.Caching;

/// <summary>The connection that a caching client uses to renew leases and to receive and acknowledge invalidations.</summary>
internal sealed class LeaseConnection
{
    private readonly ClientProcess _process;
    private readonly CacheTable _table;
    private readonly Connection _connection;
    private readonly DeliveryQueue _pushes;
    private readonly Queue<Action<RespValue>> _pending = new();
    private (TimeSpan From, TimeSpan Length) _grant;
    private TimeSpan _renewAt;
    private bool _isOpen;
    private long _invalidations;
    private bool _isBroken;

    public LeaseConnection(
        Simulator simulator, SimulatedNode node, string name, ClientProcess process, CacheTable table, Action<long> opened, Action lost)
    {
        (_process, _table, _pushes) = (process, table, process.CreateQueue(ClientThread.Invalidations));
        var replies = process.CreateQueue(ClientThread.Leases);
        _connection = new Connection(
            simulator, node, name,
            value => (value.Type == RespType.Push ? _pushes : replies).Enqueue(() => OnReceived(value)), _ => _pushes.Enqueue(lost));
        Send(["HELLO", "3"], _ => { });
        Send(["RAFT.CACHE", "OPEN"], reply =>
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
        if (_isOpen && _pending.Count == 0 && _process.Now is var sentAt && sentAt >= _renewAt)
        {
            Send(["RAFT.CACHE", "LEASE", $"{_invalidations}"], reply =>
                Extend(_process.Has(ClientDefect.CountsFromReply) ? _process.Now : sentAt, TimeSpan.FromMilliseconds(reply.AsInt64())));
        }
    }

    public void InheritLease(LeaseConnection former)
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
        Send(["RAFT.CACHE", "CLOSE"], _ => { });
        Break();
    }

    private void Extend(TimeSpan from, TimeSpan length)
    {
        (_grant, _renewAt) = ((from, length), from + (length / 2));
        Lease.Extend(from, length);
    }

    private void Send(string[] request, Action<RespValue> onReply)
    {
        if (!_isBroken)
        {
            _pending.Enqueue(onReply);
            _connection.Send(Operation.Request(request));
        }
    }

    private void OnReceived(RespValue value)
    {
        if (Lease.IsClosed)
        {
            return;
        }

        if (value.Type != RespType.Push)
        {
            _pending.Dequeue()(value);
            return;
        }

        if (_process.Has(ClientDefect.AcknowledgesFirst))
        {
            _pushes.Enqueue(() => Remove(value.AsArray()[1]));
        }
        else
        {
            Remove(value.AsArray()[1]);
        }

        Send(["RAFT.CACHE", "ACK", $"{++_invalidations}"], static reply => ViolationException.Require(!reply.IsError, "I6", $"{reply}"));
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
