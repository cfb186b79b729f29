using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>A simulated client that sends one operation at a time, follows redirects, and records the results in the history.</summary>
internal sealed class SimulatedClient
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The command that lets a follower serve reads on this connection after obtaining a read index from the leader.</summary>
    private static readonly byte[] EnableFollowerReads = "RAFT.READS FOLLOWER\r\n"u8.ToArray();

    private readonly Simulator _simulator;
    private readonly Workload _workload;
    private readonly int _number;
    private readonly bool _onlyReads;
    private readonly bool _numbersWrites;
    private Connection? _connection;
    private Operation? _current;
    private SimulatedNode? _next;
    private Func<SimulatedNode, bool> _isReachable = _ => true;
    private int _repliesLeft;
    private bool _isHandshaking;
    private string? _watched;
    private string? _error;
    private int _turn;
    private long _writes;

    /// <summary>Creates the client and schedules its first operation.</summary>
    /// <param name="simulator">The simulation.</param>
    /// <param name="workload">The workload that generates the client's operations.</param>
    /// <param name="number">The client ID.</param>
    /// <param name="onlyReads">
    /// Whether the client is read-only. A client that writes would quickly notice that its leader has lost quorum.
    /// </param>
    public SimulatedClient(Simulator simulator, Workload workload, int number, bool onlyReads)
    {
        _simulator = simulator;
        _workload = workload;
        _number = number;
        _onlyReads = onlyReads;
        _numbersWrites = simulator.Random.Next(2) == 0;
        ScheduleNext(simulator.ThinkTime());
    }

    /// <summary>Gets or sets a value indicating whether the client has stopped starting new operations.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Gets a value indicating whether the client is waiting for a reply.</summary>
    public bool IsBusy => _current is not null;

    /// <summary>Notifies the client that a server process has exited.</summary>
    public void OnNodeDown(SimulatedNode node)
    {
        if (_connection?.Node == node)
        {
            _connection.OnServerDown(notify: _simulator.Random.Next(4) > 0);
        }
    }

    /// <summary>Restricts the set of servers that the client can reach.</summary>
    public void SetReachable(Func<SimulatedNode, bool> isReachable)
    {
        _isReachable = isReachable;
        if (_connection is { } connection && !isReachable(connection.Node))
        {
            connection.OnServerDown(notify: _simulator.Random.Next(4) > 0);
        }
    }

    private void ScheduleNext(TimeSpan delay)
    {
        var turn = ++_turn;
        _simulator.Scheduler.Schedule(delay, () =>
        {
            if (turn != _turn)
            {
                return;
            }

            if (_current is { } unanswered)
            {
                Send(unanswered);
            }
            else if (!IsStopped)
            {
                _current = NextOperation();
                _simulator.History.Invoke(_current);
                Send(_current);
            }
        });
    }

    private Operation NextOperation()
    {
        var operation = _workload.Next(_number, _watched);
        while (_onlyReads && !operation.IsRead)
        {
            operation = _workload.Next(_number, watched: null);
        }

        return _numbersWrites && operation.CanDeduplicate ? operation with { Number = ++_writes } : operation;
    }

    private void Send(Operation operation)
    {
        _connection ??= Connect();
        _repliesLeft = operation.Replies;
        _error = null;
        _connection.Send(operation.ToBytes());
        var turn = ++_turn;
        _simulator.Scheduler.Schedule(ReplyTimeout, () =>
        {
            if (turn == _turn)
            {
                _connection?.Close();
                OnConnectionLost(wasConnected: true);
            }
        });
    }

    private Connection Connect()
    {
        var node = _next is { } next && _isReachable(next) ? next : _simulator.PickNode(_isReachable);
        _next = null;
        var connection = new Connection(_simulator, node, $"client{_number}:1", OnReply, OnConnectionLost);
        _isHandshaking = _simulator.Random.Next(2) == 0;
        if (_isHandshaking)
        {
            connection.Send(EnableFollowerReads);
        }

        return connection;
    }

    private void OnReply(RespValue reply)
    {
        if (_isHandshaking)
        {
            _isHandshaking = false;
            return;
        }

        if (_current is not { } operation)
        {
            throw new ViolationException("I6", $"client {_number} received an unsolicited reply: {Operation.FormatReply(reply)}");
        }

        if (reply.IsError && ErrorChecker.IsUnknown(reply.AsString()))
        {
            if (reply.AsString().StartsWith("TIMEOUT session evicted", StringComparison.Ordinal))
            {
                // Retrying can't reveal the outcome. The write stays in the history with an unknown outcome.
                End(null);
            }

            _connection!.Close();
            OnConnectionLost(wasConnected: true);
            return;
        }

        if (reply.IsError && reply.AsString().StartsWith("MOVED ", StringComparison.Ordinal))
        {
            _next = _simulator.GetNode(reply.AsString().Split(' ')[2]);
        }

        // Keep the first error. If WATCH was rejected, the value that is read next isn't being watched.
        _error ??= reply.IsError ? reply.AsString() : null;
        if (--_repliesLeft > 0)
        {
            return;
        }

        if (_error is not null)
        {
            OnRejected(operation, _error);
            return;
        }

        var text = Operation.FormatReply(reply);
        _simulator.Trace($"{operation} = {text} by {_connection!.Node.Name}");
        if ((operation.Expected is not null || operation.IsTransaction) && reply.IsNull)
        {
            // The transaction was aborted because a watched key changed.
            _simulator.History.Fail(operation);
        }
        else
        {
            _simulator.History.Succeed(operation, text);
            if (operation.Number is not null && _simulator.Random.Next(3) == 0)
            {
                SendDuplicate(operation);
            }
        }

        End(text);
        if (_watched is null && _simulator.Random.Next(10) == 0)
        {
            // Disconnect so that the next operation may go to another node, which might not be the leader.
            _connection!.Close();
            _connection = null;
        }

        ScheduleNext(_simulator.ThinkTime());
    }

    /// <summary>Resends an acknowledged write later to simulate a delayed duplicate. The duplicate must have no effect.</summary>
    private void SendDuplicate(Operation operation) => _simulator.Scheduler.Schedule(
        ReplyTimeout * _simulator.Random.NextDouble(),
        () => _simulator.Clients.Send(_simulator.PickNode(_ => true), operation.ToBytes(), operation.Replies, _ => { }));

    private void OnRejected(Operation operation, string error)
    {
        ErrorChecker.Check(error, operation);
        _simulator.Trace($"{operation} rejected by {_connection!.Node.Name}: {error}");
        _connection.Close();
        _connection = null;
        if (operation.Number is null)
        {
            _simulator.History.Fail(operation);
            End(null);
        }

        ScheduleNext(_simulator.ThinkTime());
    }

    /// <summary>Handles a lost connection. A write with a sequence number is retried until it gets a reply (scenario B13).</summary>
    private void OnConnectionLost(bool wasConnected)
    {
        _connection = null;
        _watched = null;
        if (_current is { } operation)
        {
            _simulator.Trace($"{operation} lost its connection");
            if (operation.Number is null)
            {
                if (operation.IsRead || !wasConnected)
                {
                    _simulator.History.Fail(operation);
                }

                End(null);
            }
        }

        ScheduleNext(_simulator.ThinkTime());
    }

    private void End(string? result)
    {
        _watched = _current is { Watches: true } && result is ['$', .. var value] ? value : null;
        _current = null;
    }
}
