using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Nodes;

namespace Simulation.Clients.Caching;

/// <summary>A caching client's pipelined data connection. The connection closes on the first error.</summary>
internal sealed class DataLine
{
    private readonly History _history;
    private readonly Connection _connection;
    private readonly Action _lost;
    private readonly Queue<(Operation? Operation, Action<RespValue>? Answered)> _awaited = new();
    private bool _isClosed;

    public DataLine(Life life, SimulatedNode node, string name, ClientProcess process, Action lost)
    {
        (_history, _lost) = (life.History, lost);
        var replies = process.QueueOf(ClientThread.Replies);
        _connection = new Connection(life, node, name, reply => replies.Carry(() => Take(reply)), _ => replies.Carry(lost));
    }

    public bool IsIdle => _awaited.Count == 0;

    /// <summary>Sends a request. If an operation is specified, the reply is recorded in the history as its result.</summary>
    public void Ask(string[] request, Action<RespValue>? answered = null, Operation? operation = null)
    {
        if (_isClosed)
        {
            return;
        }

        if (operation is not null)
        {
            _history.Invoke(operation);
        }

        _awaited.Enqueue((operation, answered));
        _connection.Send(Operation.Request(request));
    }

    /// <summary>Closes the connection. Writes that haven't received a reply keep an unknown outcome.</summary>
    public void Close()
    {
        _isClosed = true;
        _connection.Close();
        while (_awaited.TryDequeue(out var request))
        {
            if (request.Operation is { IsRead: true } read)
            {
                _history.Fail(read);
            }
        }
    }

    private void Take(RespValue reply)
    {
        if (!_awaited.TryDequeue(out var request))
        {
            return;
        }

        if (request.Operation is { } operation)
        {
            Record(operation, reply);
        }

        if (reply.IsError)
        {
            Close();
            _lost();
            return;
        }

        request.Answered?.Invoke(reply);
    }

    private void Record(Operation operation, RespValue reply)
    {
        if (!reply.IsError && !(reply.IsNull && operation.Expected is not null))
        {
            _history.Succeed(operation, Operation.TextOf(reply));
        }
        else if (!reply.IsError || operation.IsRead || !HonestErrors.IsUnknown(reply.AsString()))
        {
            _history.Fail(operation);
        }
    }
}
