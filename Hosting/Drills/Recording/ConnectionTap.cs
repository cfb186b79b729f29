using System.Text;
using RedisLib.Resp;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Network.Protocol;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Matches the replies on one connection with its requests, and reports the results to the app's traffic.</summary>
internal sealed class ConnectionTap
{
    /// <summary>The number of bytes kept of a request. A script's first key follows its text.</summary>
    private const int MaxRequestBytes = 64 * 1024;

    /// <summary>The number of bytes kept of a reply, which is enough for an error code or a channel.</summary>
    private const int MaxReplyBytes = 1024;

    /// <summary>The maximum number of requests that wait for a reply. A connection that exceeds it is no longer read.</summary>
    private const int MaxPending = 100_000;

    /// <summary>The maximum number of subscriptions, and of commands in a transaction, that are tracked.</summary>
    private const int MaxTracked = 10_000;

    /// <summary>The errors that a failure of Redis causes. Others are part of an app's normal logic, or of a client's probes.</summary>
    private static readonly string[] FaultErrors =
        ["READONLY", "NOSCRIPT", "NOGROUP", "WRONGPASS", "NOAUTH", "OOM", "LOADING", "MASTERDOWN", "CLUSTERDOWN", "NOREPLICAS"];

    /// <summary>The messages with which the versions of the search module report a missing index.</summary>
    private static readonly string[] MissingIndexErrors = ["no such index", "unknown index name", "index not found"];

    private readonly AppTraffic _traffic;
    private readonly int _process;
    private readonly CommandReader _commands;
    private readonly RespPrefixes _requests;
    private readonly RespPrefixes _replies;
    private readonly Queue<SentCommand> _pending = [];
    private readonly List<SentCommand> _queued = [];
    private readonly Dictionary<int, Activity?> _subscriptions = [];
    private int _confirmations;
    private bool _isUnreadable;
    private bool _isWaitTrusted;
    private bool _hasPushType;

    public ConnectionTap(ClientOwner owner, Dictionary<string, CommandShape> shapes)
    {
        (_traffic, _process, _commands) = (owner.Traffic, owner.Process, new CommandReader(owner.Traffic, shapes));
        (_requests, _replies) = (new RespPrefixes(MaxRequestBytes, OnRequest), new RespPrefixes(MaxReplyBytes, OnReply));
    }

    /// <summary>Gets a value indicating whether the server has rejected a write because it's a replica.</summary>
    public bool IsOnReplica { get; private set; }

    /// <summary>Gets or sets the number of messages published since the last sample. The caller must hold the traffic's lock.</summary>
    public int Publishes { get; set; }

    /// <summary>Gets the current subscriptions. The caller must hold the traffic's lock.</summary>
    public IEnumerable<Signal> Subscriptions => _subscriptions.Values.OfType<Activity>().Select(activity => activity.Signal);

    public void Read(ReadOnlySpan<byte> chunk, bool isRequest)
    {
        lock (_traffic.Gate)
        {
            _traffic.Totals += new TrafficTotals(Bytes: chunk.Length);
            try
            {
                if (!_isUnreadable)
                {
                    (isRequest ? _requests : _replies).Read(chunk);
                }
            }
            catch (RespProtocolException)
            {
                _isUnreadable = true;
            }

            if (_isUnreadable || _pending.Count > MaxPending)
            {
                _traffic.HasUnreadableTraffic = _isUnreadable = true;
                _pending.Clear();
            }
        }
    }

    /// <summary>Counts the subscriptions, and a command that is waiting for data. The caller must hold the traffic's lock.</summary>
    public void CountWaiting()
    {
        // A command that follows a rejected one is probably about to be rejected too, unless it has waited since the previous call.
        var isBlocked = _pending.TryPeek(out var oldest) && oldest.CanBlock;
        foreach (var activity in _subscriptions.Values.Append(isBlocked && _isWaitTrusted ? oldest.Activity : null))
        {
            _traffic.Count(activity, _process, count: 0, waiting: 1);
        }

        _isWaitTrusted |= isBlocked;
    }

    /// <summary>Determines whether a reply is null, zero, or an aggregate that is empty or starts with a null.</summary>
    private static bool IsEmpty(ReadOnlySpan<byte> reply)
    {
        static bool IsNull(ReadOnlySpan<byte> value) => value is [(byte)'_', ..] or [(byte)'$' or (byte)'*', (byte)'-', ..];
        return IsNull(reply) || reply is [(byte)':' or (byte)'*' or (byte)'%' or (byte)'~', (byte)'0', ..]
            || (reply is [(byte)'*', ..] && IsNull(reply[(reply.IndexOf((byte)'\n') + 1)..]));
    }

    private static bool IsSubscriptionCommand(string name) => name.EndsWith("SUBSCRIBE", StringComparison.Ordinal);

    private void OnRequest(ReadOnlySpan<byte> request)
    {
        var command = _commands.Read(request);
        _traffic.Totals += new TrafficTotals(Calls: 1, RoundTrips: _pending.Count == 0 ? 1 : 0);

        // After these commands, the replies no longer correspond to the requests.
        _isUnreadable |= command.Name is "MONITOR" or "PSYNC" or "SYNC"
            || (command.Name == "CLIENT" && Ascii.EqualsIgnoreCase(new RespStrings(request).After(1), "REPLY"u8));

        // UNSUBSCRIBE without a channel gets an unknown number of confirmations.
        if (command.Arguments > 0 || !command.Name.EndsWith("UNSUBSCRIBE", StringComparison.Ordinal))
        {
            _pending.Enqueue(command);
        }
    }

    private void OnReply(ReadOnlySpan<byte> reply)
    {
        var hasRequest = _pending.TryPeek(out var request);

        // In RESP2, a push is an ordinary array, but a connection with subscriptions can't run commands that return data.
        _hasPushType |= reply[0] == '>';
        var mayBePush = _hasPushType ? reply[0] == '>' : _subscriptions.Count > 0 || !hasRequest || IsSubscriptionCommand(request.Name);
        if ((mayBePush && TryReadPush(reply)) || reply[0] == '>' || !hasRequest)
        {
            return;
        }

        _pending.Dequeue();
        _confirmations = 0;
        if (reply[0] is (byte)'-' or (byte)'!')
        {
            _commands.Database = request.Name == "SELECT" ? request.Database : _commands.Database;
            OnError(reply, request.Activity);
        }
        else if (reply.StartsWith("+QUEUED\r\n"u8))
        {
            if (_queued.Count < MaxTracked)
            {
                _queued.Add(request);
            }
        }
        else if (request.Name == "EXEC" && new RespStrings(reply).Remaining > 0)
        {
            OnExecuted(reply[(reply.IndexOf((byte)'\n') + 1)..]);
        }
        else
        {
            OnSuccess(request, reply);
        }

        if (request.Name is "EXEC" or "DISCARD")
        {
            _queued.Clear();
        }
    }

    /// <summary>Reads the results of a transaction. Those beyond the kept bytes count as successes.</summary>
    private void OnExecuted(ReadOnlySpan<byte> results)
    {
        var splitter = new RespSplitter();
        foreach (var request in _queued)
        {
            if (results is [(byte)'-' or (byte)'!', ..])
            {
                OnError(results, request.Activity);
            }
            else
            {
                OnSuccess(request, results);
            }

            splitter.TryEnd(ref results);
        }
    }

    private void OnSuccess(SentCommand request, ReadOnlySpan<byte> reply)
    {
        if (request.Activity is not { Signal: var signal } activity)
        {
            return;
        }

        _isWaitTrusted |= request.CanBlock;
        request.Entry?.OpenMisses += IsEmpty(reply) ? 1 : 0;
        Publishes += request.Name is "PUBLISH" or "SPUBLISH" ? 1 : 0;
        _traffic.Count(activity, _process, signal.IsDeletion ? request.Arguments : 1);
        if (request.IsPoll ? !IsEmpty(reply) : signal.Kind == SignalKind.Read && IsEmpty(reply))
        {
            var kind = request.IsPoll ? SignalKind.Result : SignalKind.Miss;
            _traffic.Count(_traffic.GetActivity(kind, signal.Command, signal.Pattern, signal.Database), _process);
        }
    }

    private void OnError(ReadOnlySpan<byte> reply, Activity? activity)
    {
        var text = AppTraffic.GetText(reply[0] == '!' ? reply[(reply.IndexOf((byte)'\n') + 1)..] : reply[1..]);
        var word = text[..Math.Max(text.AsSpan().IndexOfAny(" \r"), 0)];
        var code = Array.Exists(MissingIndexErrors, error => text.Contains(error, StringComparison.OrdinalIgnoreCase))
            ? ErrorCount.MissingIndex
            : Array.Find(FaultErrors, error => error == word);
        _isWaitTrusted = false;

        // Clients probe for a replica with a write of their own, and may try a command before they authenticate.
        if (code is not null && (activity is { Signal.IsWork: true } || code == "WRONGPASS"))
        {
            _traffic.OnError(code, activity);
            IsOnReplica |= code == "READONLY";
        }
    }

    /// <summary>Reads a message or the confirmation of a subscription. Returns false if the value is something else.</summary>
    private bool TryReadPush(ReadOnlySpan<byte> value)
    {
        var elements = new RespStrings(value);
        var kind = elements.Next();
        var channel = elements.Next();
        if (kind.EndsWith("message"u8) && kind.Length <= "pmessage".Length)
        {
            _traffic.Count(GetActivity(SignalKind.Message, "message", channel), _process);
            return true;
        }

        if (!kind.EndsWith("subscribe"u8))
        {
            return false;
        }

        var hash = default(HashCode);
        hash.AddBytes(channel);
        if (kind.EndsWith("unsubscribe"u8))
        {
            _subscriptions.Remove(hash.ToHashCode());
        }
        else if (_subscriptions.Count < MaxTracked)
        {
            _subscriptions[hash.ToHashCode()] = GetActivity(SignalKind.Subscription, "subscription", channel);
        }

        // A command gets one confirmation for each of its channels.
        if (_pending.TryPeek(out var request) && Ascii.EqualsIgnoreCase(kind, request.Name) && ++_confirmations >= request.Arguments)
        {
            _pending.Dequeue();
            _confirmations = 0;
        }

        return true;
    }

    private Activity? GetActivity(SignalKind kind, string command, ReadOnlySpan<byte> channel) =>
        CommandReader.IsHousekeeping(channel) ? null : _traffic.GetActivity(kind, command, _traffic.Patterns.Get(channel));
}
