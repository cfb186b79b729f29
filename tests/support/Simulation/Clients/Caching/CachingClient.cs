using System.Text;
using RedisLib;
using RedisLib.NearCaching;
using RedisLib.Resp;
using Simulation.Mutants;
using Simulation.Nodes;

namespace Simulation.Clients.Caching;

/// <summary>
/// A simulated client that uses RedisLib's near cache table. To expose stale reads, it reads its cached copy of a key immediately after any
/// client receives a reply for that key.
/// </summary>
/// <remarks>
/// Unlike RedisLib, this client ignores TTLs and reads while its own writes are in flight, so consistency depends entirely on the leader.
/// </remarks>
internal sealed class CachingClient
{
    private readonly Simulator _simulator;
    private readonly Workload _workload;
    private readonly int _number;
    private readonly CacheTable _table = new(new NearCacheOptions());
    private readonly LocalReads _local;

    /// <summary>The read command for each key that this client has ever cached.</summary>
    private readonly Dictionary<string, string[]> _reads = [];
    private LeaseConnection _leases;
    private DataConnection _data;
    private int _connections;
    private bool _isTracking;
    private bool _mayFill;

    public CachingClient(Simulator simulator, Workload workload, int number)
    {
        (_simulator, _workload, _number) = (simulator, workload, number);
        Process = new ClientProcess(simulator);
        _local = new LocalReads(simulator, number, Process, _table);
        (_leases, _data) = Connect();
        simulator.History.OnSuccess += ReadCopies;
        Step();
    }

    public ClientProcess Process { get; }

    public SimulatedNode Node => _leases.Node;

    public bool IsStopped { get; private set; }

    public void Stop()
    {
        IsStopped = true;
        _leases.Close();
        _data.Close();
    }

    /// <summary>Drops the client's lease connection.</summary>
    public void Break()
    {
        _leases.Break();
        OnConnectionLost(_connections);
    }

    private (LeaseConnection Leases, DataConnection Data) Connect()
    {
        var (connection, name, node) = (++_connections, $"client{_number}:1", _simulator.PickNode(_ => true));
        var source = Process.Has(ClientDefect.FillsFromAnyNode) ? _simulator.PickNode(_ => true) : node;
        (_isTracking, _mayFill) = (false, Process.Has(ClientDefect.FillsUnconfirmed) || source != node);
        return (new LeaseConnection(
            _simulator, node, name, Process, _table, source == node ? Track : _ => { }, () => OnConnectionLost(connection)),
            new DataConnection(_simulator, source, name, Process, () => OnConnectionLost(connection)));
    }

    private void Track(long id) => _data.Send(["CLIENT", "TRACKING", "ON", "REDIRECT", $"{id}", "OPTIN"], _ =>
    {
        _mayFill = _isTracking = true;
        _reads.Values.ToList().ForEach(read => Fill(new Operation(_number, Workload.GetKeyGroup([read]), [read])));
    });

    /// <summary>Makes the client detect a lost connection, either immediately or after a random delay.</summary>
    private void OnConnectionLost(int connection) =>
        _simulator.Scheduler.Schedule(Process.RandomDuration() * _simulator.Random.Next(2), () => Reconnect(connection));

    private void Reconnect(int connection)
    {
        if (connection != _connections || _leases.Lease.IsClosed)
        {
            return;
        }

        var former = _leases;
        CacheEntry[] kept = Process.Has(ClientDefect.KeepsEntries) ? [.. _reads.Values.Select(_local.Stored).OfType<CacheEntry>()] : [];
        former.Close();
        if (!Process.Has(ClientDefect.KeepsRequests))
        {
            _data.Close();
        }

        _simulator.Scheduler.Schedule(_isTracking ? TimeSpan.Zero : _simulator.ThinkTime(), () =>
        {
            if (!IsStopped)
            {
                (_leases, _data) = Connect();
                Array.ForEach(kept, entry => StoreUnchecked(entry.Key, entry.Value));
                if (Process.Has(ClientDefect.KeepsLease))
                {
                    _leases.InheritLease(former);
                }
            }
        });
    }

    private void Step()
    {
        if (IsStopped)
        {
            return;
        }

        if (!Process.IsStalled(ClientThread.Application) && _mayFill && !_leases.Lease.IsClosed)
        {
            _leases.RenewIfDue();
            Do(_workload.Next(_number, watched: null));
        }

        _simulator.Scheduler.Schedule(_simulator.ThinkTime() / 3, Step);
    }

    private void Do(Operation operation)
    {
        var command = operation.Commands[0];
        if (operation.IsRead && command[0] != "FCALL_RO")
        {
            Read(operation);
        }
        else if (command is ["SET", "w0", _] && _data.IsIdle)
        {
            CompareAndSet(operation);
        }
        else if (command is ["SET", var key, _] && _data.IsIdle)
        {
            _data.Send(
                LuaWrappers.BuildRequest(command, operation.Runner), _ => _table.Invalidate(Encoding.ASCII.GetBytes(key)), operation);
        }
    }

    private void Read(Operation operation)
    {
        Array.ForEach(operation.Commands, command => Fill(operation with { Commands = [command] }));
        if (_simulator.Random.Next(4) > 0)
        {
            _local.Read(operation.Keys, operation.Commands[0]);
        }
        else if (operation.IsTransaction)
        {
            _local.ReadBoth(operation.Keys, operation.Commands);
        }
        else
        {
            _local.ReadSlowly(operation.Keys, operation.Commands[0]);
        }
    }

    private void Fill(Operation read)
    {
        var (command, data) = (read.Commands[0], _data);
        if (_table.BeginFill(_leases.Lease, command[1], fields: default, Process.Now) is not { } fill)
        {
            return;
        }

        _reads[fill.Key] = command;
        if (!Process.Has(ClientDefect.TracksAfterReply) && _isTracking)
        {
            data.Send(["CLIENT", "CACHING", "YES"]);
        }

        data.Send(LuaWrappers.BuildRequest(command, read.Runner, isRead: true), Store, read);

        void Store(RespValue value)
        {
            if (Process.Has(ClientDefect.TracksAfterReply))
            {
                data.Send(["CLIENT", "CACHING", "YES"]);
                data.Send(command, _ => _table.Complete(fill, value, TimeSpan.MaxValue));
                return;
            }

            _table.Complete(fill, value, TimeSpan.MaxValue);
            if (Process.Has(fill.Lease.IsClosed ? ClientDefect.KeepsRequests : ClientDefect.StoresInvalidatedReply))
            {
                StoreUnchecked(fill.Key, value);
            }
        }
    }

    private void StoreUnchecked(string key, RespValue value)
    {
        if (_table.BeginFill(_leases.Lease, key, fields: default, Process.Now) is { } fill)
        {
            _table.Complete(fill, value, TimeSpan.MaxValue);
        }
    }

    /// <summary>Performs a compare-and-set by watching a key, reading it from the near cache, and setting it in a transaction.</summary>
    private void CompareAndSet(Operation write)
    {
        var data = _data;
        data.Send(["WATCH", write.Keys], _ =>
        {
            if (_local.Read(write.Keys, ["GET", write.Keys]) is not ['$', .. var value])
            {
                data.Send(["UNWATCH"]);
                return;
            }

            data.Send(["MULTI"]);
            data.Send(LuaWrappers.BuildRequest(write.Commands[0], write.Runner));
            data.Send(["EXEC"], operation: write with { Expected = value });
        });
    }

    private void ReadCopies(Operation completed)
    {
        if (completed.Runner != Runner.Cache && _reads.TryGetValue(completed.Commands[0][1], out var command))
        {
            _local.Read(completed.Keys, command);
        }
    }
}
