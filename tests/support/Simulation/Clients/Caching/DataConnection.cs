using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Nodes;

namespace Simulation.Clients.Caching;

/// <summary>A caching client's pipelined data connection. The connection closes on the first error.</summary>
internal sealed class DataConnection
{
    private readonly History _history;
    private readonly Connection _connection;
    private readonly Action _lost;
    private readonly Queue<(Operation? Operation, Action<RespValue>? Answered)> _pending = new();
    private bool _isClosed;

    public DataConnection(Simulator simulator, SimulatedNode node, string name, ClientProcess process, Action lost)
    {
        (_history, _lost) = (simulator.History, lost);
        var replies = process.CreateQueue(ClientThread.Replies);
        _connection = new Connection(simulator, node, name, reply => replies.Enqueue(() => OnReply(reply)), _ => replies.Enqueue(lost));
    }

    public bool IsIdle => _pending.Count == 0;

    /// <summary>Sends a request. If an operation is specified, the reply is recorded in the history as its result.</summary>
    public void Send(string[] request, Action<RespValue>? onReply = null, Operation? operation = null)
    {
        if (_isClosed)
        {
            return;
        }

        if (operation is not null)
        {
            _history.Invoke(operation);
        }

        _pending.Enqueue((operation, onReply));
        _connection.Send(Operation.Request(request));
    }

    /// <summary>Closes the connection. Writes that haven't received a reply keep an unknown outcome.</summary>
    public void Close()
    {
        _isClosed = true;
        _connection.Close();
        while (_pending.TryDequeue(out var request))
        {
            if (request.Operation is { IsRead: true } read)
            {
                _history.Fail(read);
            }
        }
    }

    private void OnReply(RespValue reply)
    {
        if (!_pending.TryDequeue(out var request))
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
            _history.Succeed(operation, Operation.FormatReply(reply));
        }
        else if (!reply.IsError || operation.IsRead || !ErrorChecker.IsUnknown(reply.AsString()))
        {
            _history.Fail(operation);
        }
    }
}
