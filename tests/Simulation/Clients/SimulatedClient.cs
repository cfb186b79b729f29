using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>A simulated client that sends one operation at a time, follows redirects, and records the results in the history.</summary>
internal sealed class SimulatedClient
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>The command that lets a follower serve reads on this connection after obtaining a read index from the leader.</summary>
    private static readonly byte[] ReadsAtFollowers = "RAFT.READS FOLLOWER\r\n"u8.ToArray();

    private readonly Life _life;
    private readonly Workload _workload;
    private readonly int _number;
    private readonly bool _onlyReads;
    private readonly bool _numbersWrites;
    private Connection? _connection;
    private Operation? _current;
    private SimulatedNode? _next;
    private Func<SimulatedNode, bool> _isReached = _ => true;
    private int _repliesLeft;
    private bool _isGreeting;
    private string? _watched;
    private string? _error;
    private int _turn;
    private long _writes;

    /// <summary>Creates the client and schedules its first operation.</summary>
    /// <param name="life">The simulation.</param>
    /// <param name="workload">The workload that generates the client's operations.</param>
    /// <param name="number">The client ID.</param>
    /// <param name="onlyReads">
    /// Whether the client is read-only. A client that writes would quickly notice that its leader has lost quorum.
    /// </param>
    public SimulatedClient(Life life, Workload workload, int number, bool onlyReads)
    {
        _life = life;
        _workload = workload;
        _number = number;
        _onlyReads = onlyReads;
        _numbersWrites = life.Random.Next(2) == 0;
        Later(life.ThinkTime());
    }

    /// <summary>Gets or sets a value indicating whether the client has stopped starting new operations.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Gets a value indicating whether the client is waiting for a reply.</summary>
    public bool IsBusy => _current is not null;

    /// <summary>Notifies the client that a server process has exited.</summary>
    public void NodeIsGone(SimulatedNode node)
    {
        if (_connection?.Node == node)
        {
            _connection.ServerIsGone(tells: _life.Random.Next(4) > 0);
        }
    }

    /// <summary>Restricts the set of servers that the client can reach.</summary>
    public void Reach(Func<SimulatedNode, bool> isReached)
    {
        _isReached = isReached;
        if (_connection is { } connection && !isReached(connection.Node))
        {
            connection.ServerIsGone(tells: _life.Random.Next(4) > 0);
        }
    }

    private void Later(TimeSpan delay)
    {
        var turn = ++_turn;
        _life.Agenda.In(delay, () =>
        {
            if (turn != _turn)
            {
                return;
            }

            if (_current is { } unanswered)
            {
                Ask(unanswered);
            }
            else if (!IsStopped)
            {
                _current = Draw();
                _life.History.Invoke(_current);
                Ask(_current);
            }
        });
    }

    private Operation Draw()
    {
        var operation = _workload.Draw(_number, _watched);
        while (_onlyReads && !operation.IsRead)
        {
            operation = _workload.Draw(_number, watched: null);
        }

        return _numbersWrites && operation.MayHaveNumber ? operation with { Number = ++_writes } : operation;
    }

    private void Ask(Operation operation)
    {
        _connection ??= Connect();
        _repliesLeft = operation.Replies;
        _error = null;
        _connection.Send(operation.ToBytes());
        var turn = ++_turn;
        _life.Agenda.In(Patience, () =>
        {
            if (turn == _turn)
            {
                _connection?.Close();
                Lost(wasConnected: true);
            }
        });
    }

    private Connection Connect()
    {
        var node = _next is { } next && _isReached(next) ? next : _life.SomeNode(_isReached);
        _next = null;
        var connection = new Connection(_life, node, $"client{_number}:1", Take, Lost);
        _isGreeting = _life.Random.Next(2) == 0;
        if (_isGreeting)
        {
            connection.Send(ReadsAtFollowers);
        }

        return connection;
    }

    private void Take(RespValue reply)
    {
        if (_isGreeting)
        {
            _isGreeting = false;
            return;
        }

        if (_current is not { } operation)
        {
            throw new ViolationException("I6", $"client {_number} received an unsolicited reply: {Operation.TextOf(reply)}");
        }

        if (reply.IsError && HonestErrors.IsUnknown(reply.AsString()))
        {
            if (reply.AsString().StartsWith("TIMEOUT session evicted", StringComparison.Ordinal))
            {
                // Retrying can't reveal the outcome. The write stays in the history with an unknown outcome.
                End(null);
            }

            _connection!.Close();
            Lost(wasConnected: true);
            return;
        }

        if (reply.IsError && reply.AsString().StartsWith("MOVED ", StringComparison.Ordinal))
        {
            _next = _life.NodeOf(reply.AsString().Split(' ')[2]);
        }

        // Keep the first error. If WATCH was rejected, the value that is read next isn't being watched.
        _error ??= reply.IsError ? reply.AsString() : null;
        if (--_repliesLeft > 0)
        {
            return;
        }

        if (_error is not null)
        {
            Refused(operation, _error);
            return;
        }

        var text = Operation.TextOf(reply);
        _life.Trace($"{operation} = {text} by {_connection!.Node.Name}");
        if ((operation.Expected is not null || operation.IsTransaction) && reply.IsNull)
        {
            // The transaction was aborted because a watched key changed.
            _life.History.Fail(operation);
        }
        else
        {
            _life.History.Succeed(operation, text);
            if (operation.Number is not null && _life.Random.Next(3) == 0)
            {
                SendCopy(operation);
            }
        }

        End(text);
        if (_watched is null && _life.Random.Next(10) == 0)
        {
            // Disconnect so that the next operation may go to another node, which might not be the leader.
            _connection!.Close();
            _connection = null;
        }

        Later(_life.ThinkTime());
    }

    /// <summary>Resends an acknowledged write later to simulate a delayed duplicate. The duplicate must have no effect.</summary>
    private void SendCopy(Operation operation) => _life.Agenda.In(
        Patience * _life.Random.NextDouble(), () => _life.Clients.Ask(_life.SomeNode(_ => true), operation.ToBytes(), operation.Replies, _ => { }));

    private void Refused(Operation operation, string error)
    {
        HonestErrors.Judge(error, operation);
        _life.Trace($"{operation} rejected by {_connection!.Node.Name}: {error}");
        _connection.Close();
        _connection = null;
        if (operation.Number is null)
        {
            _life.History.Fail(operation);
            End(null);
        }

        Later(_life.ThinkTime());
    }

    /// <summary>Handles a lost connection. A write with a sequence number is retried until it gets a reply (scenario B13).</summary>
    private void Lost(bool wasConnected)
    {
        _connection = null;
        _watched = null;
        if (_current is { } operation)
        {
            _life.Trace($"{operation} lost its connection");
            if (operation.Number is null)
            {
                if (operation.IsRead || !wasConnected)
                {
                    _life.History.Fail(operation);
                }

                End(null);
            }
        }

        Later(_life.ThinkTime());
    }

    private void End(string? result)
    {
        _watched = _current is { Watches: true } && result is ['$', .. var value] ? value : null;
        _current = null;
    }
}
