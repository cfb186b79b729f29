using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Nodes;

namespace Simulation.Clients;

/// <summary>Asks for one thing after the other, of whom it is sent to, and notes what it is told.</summary>
internal sealed class SimulatedClient
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>From now on a follower may answer what is read, once it has asked the leader.</summary>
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

    /// <summary>Begins to ask.</summary>
    /// <param name="life">The life that it is a part of.</param>
    /// <param name="workload">The operations that it asks for.</param>
    /// <param name="number">Which one it is.</param>
    /// <param name="onlyReads">Whether it never writes: whoever does notices soon that a leader has lost its majority.</param>
    public SimulatedClient(Life life, Workload workload, int number, bool onlyReads)
    {
        _life = life;
        _workload = workload;
        _number = number;
        _onlyReads = onlyReads;
        _numbersWrites = life.Random.Next(2) == 0;
        Later(life.ThinkTime());
    }

    /// <summary>Whether it asks for nothing more.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Whether it waits for a reply.</summary>
    public bool IsBusy => _current is not null;

    /// <summary>A server ended.</summary>
    public void NodeIsGone(SimulatedNode node)
    {
        if (_connection?.Node == node)
        {
            _connection.ServerIsGone(tells: _life.Random.Next(4) > 0);
        }
    }

    /// <summary>Only some servers can be reached from now on.</summary>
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
            throw new ViolationException("I6", $"client {_number} gets {Operation.TextOf(reply)}, and has asked for nothing");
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

        // Where WATCH is refused, the value that follows is watched by nobody.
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
            // What was watched has changed.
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
            // The next one asks somebody else, who need not lead.
            _connection!.Close();
            _connection = null;
        }

        Later(_life.ThinkTime());
    }

    /// <summary>A write that has its answer comes once more, as if it had been held up on another way: nothing may come of it.</summary>
    private void SendCopy(Operation operation) => _life.Agenda.In(
        Patience * _life.Random.NextDouble(), () => _life.Clients.Ask(_life.SomeNode(_ => true), operation.ToBytes(), operation.Replies, _ => { }));

    private void Refused(Operation operation, string error)
    {
        HonestErrors.Judge(error, operation);
        _life.Trace($"{operation} refused by {_connection!.Node.Name}: {error}");
        _connection.Close();
        _connection = null;
        if (operation.Number is null)
        {
            _life.History.Fail(operation);
            End(null);
        }

        Later(_life.ThinkTime());
    }

    /// <summary>Nobody knows what came of it: what has a number is sent again, until there is an answer (B13).</summary>
    private void Lost(bool wasConnected)
    {
        _connection = null;
        _watched = null;
        if (_current is { } operation)
        {
            _life.Trace($"{operation} is lost");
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
