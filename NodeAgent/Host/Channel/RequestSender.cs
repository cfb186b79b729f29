using NodeAgent.Core.Messages;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Channel;

/// <summary>Sends requests on an outgoing connection, and matches the replies, which can arrive in any order.</summary>
internal sealed class RequestSender(AgentConnection connection)
{
    private readonly Dictionary<long, TaskCompletionSource<NodeStatus?>> _pending = [];
    private long _lastId;
    private TimeSpan? _waitingSince;

    public AgentConnection Connection => connection;

    /// <summary>Gets the time since the first request that was sent after the last reply.</summary>
    public TimeSpan Silence => Deadline.Now - _waitingSince ?? TimeSpan.Zero;

    /// <summary>Returns the reply, or null if the deadline passes or the connection ends first.</summary>
    public async Task<NodeStatus?> AskAsync(Request request, Deadline deadline)
    {
        if (!connection.IsOpen)
        {
            return null;
        }

        var id = ++_lastId;
        var reply = _pending[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        connection.Send(new(id, RecordJson.Write(request)));
        _waitingSince ??= Deadline.Now;
        var status = await deadline.GetAsync(reply.Task);
        _ = _pending.Remove(id);
        return status;
    }

    /// <summary>Receives replies until the connection ends. Returns whether the peer seems to have exited.</summary>
    public async Task<bool> RunAsync()
    {
        var hasExited = await connection.ReceiveAsync(frame =>
        {
            _waitingSince = null;
            _ = _pending.GetValueOrDefault(frame.Id)?.TrySetResult(RecordJson.Read<NodeStatus>(frame.Body));
        });
        Close();
        return hasExited;
    }

    /// <summary>Closes the connection, and fails the pending requests.</summary>
    public void Close()
    {
        connection.Close();
        foreach (var reply in _pending.Values)
        {
            _ = reply.TrySetResult(null);
        }
    }
}
