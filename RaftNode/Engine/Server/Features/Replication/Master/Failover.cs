using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Implements FAILOVER, which pauses writes until a replica has caught up and then swaps roles with that replica. See
/// https://redis.io/docs/latest/commands/failover/
/// </summary>
internal sealed class Failover(
    StoreState state, TimeProvider time, ILogger log, ReplicationHistory history, IUpstream? upstream, ReplicaFeed feed, MasterGuard guard)
{
    private const CommandFlags Flags = CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Stale;

    private FailoverRequest? _request;
    private long _startedAt;
    private bool _isSwitching;

    /// <summary>
    /// The offset that the replica must acknowledge before the roles are swapped, or null until an acknowledgment has been requested.
    /// </summary>
    private long? _finalOffset;

    /// <summary>Whether the replica accepted PSYNC FAILOVER, or null if it hasn't replied yet.</summary>
    private bool? _isAccepted;

    public Command Definition => new("failover", -1, Flags, KeySpecification.None, Execute)
    {
        Summary = "Start a coordinated failover to a replica without losing writes", Since = "6.2.0", Complexity = "O(1)",
        Arguments = "[TO (host port:integer [FORCE])] [ABORT] [TIMEOUT milliseconds:integer]",
        Difference = "Not supported in a Raft group. Use RAFT.TRANSFER_LEADER instead.",
    };

    /// <summary>Gets the failover state as reported by INFO.</summary>
    public string State => _request is null ? "no-failover" : _isSwitching ? "failover-in-progress" : "waiting-for-sync";

    public void EndIteration()
    {
        if (_request is not { } request)
        {
            return;
        }

        if (!_isSwitching)
        {
            AwaitReplica(request);
        }
        else if (_isAccepted == true)
        {
            End();
        }
        else if (_isAccepted == false)
        {
            Abort("the replica did not accept the promotion");
        }
    }

    private void Execute(CommandContext context)
    {
        if (upstream is null)
        {
            context.Fail("ERR FAILOVER is not supported in a Raft group: use RAFT.TRANSFER_LEADER to transfer leadership"u8);
        }
        else if (context.Count == 2 && context.Is(1, "ABORT"u8))
        {
            ExecuteAbort(context);
        }
        else if (FailoverRequest.Read(context) is { } request)
        {
            Begin(context, request);
        }
    }

    private void ExecuteAbort(CommandContext context)
    {
        if (_request is null || _isAccepted == true)
        {
            context.Fail("ERR No failover in progress."u8);
            return;
        }

        Abort("a client sent FAILOVER ABORT");
        context.Reply.WriteOk();
    }

    private void Begin(CommandContext context, FailoverRequest request)
    {
        if (Validate(request) is { } error)
        {
            context.Fail(error);
            return;
        }

        (_request, _startedAt, _finalOffset, _isAccepted) = (request, time.GetTimestamp(), null, null);
        state.IsFailingOver = true;
        guard.Update();
        context.Reply.WriteOk();
    }

    private string? Validate(FailoverRequest request) => request switch
    {
        _ when _request is not null => "ERR FAILOVER already in progress.",
        _ when history.IsRelaying => "ERR FAILOVER is not valid when server is a replica.",
        _ when feed.Replicas.Length == 0 => "ERR FAILOVER requires connected replicas.",
        { IsForced: true } and ({ Target: null } or { Milliseconds: null }) =>
            "ERR FAILOVER with force option requires both a timeout and target HOST and IP.",
        { Target: null } => null,
        _ when !feed.Replicas.Any(request.Allows) => "ERR FAILOVER target HOST and PORT is not a replica.",
        _ when !feed.Replicas.Any(replica => request.Allows(replica) && replica.IsOnline) => "ERR FAILOVER target replica is not online.",
        _ => null,
    };

    private void AwaitReplica(FailoverRequest request)
    {
        if (_finalOffset is null)
        {
            // Request an acknowledgment, because replicas otherwise send only one per second. The acknowledged offset excludes the request
            // itself, so send a PING first to distinguish the reply from earlier acknowledgments.
            feed.Recorder.Ping();
            _finalOffset = history.Offset;
            feed.Recorder.RequestAcknowledgements();
        }

        if (Array.Find(feed.Replicas, one => request.Allows(one) && one.IsOnline && one.Acknowledged >= _finalOffset) is { } replica)
        {
            Switch(replica.Host, (int)replica.Options.Port);
        }
        else if (time.GetElapsedTime(_startedAt).TotalMilliseconds >= request.Milliseconds)
        {
            if (request is { IsForced: true, Target: var (host, port) })
            {
                Switch(host, port);
            }
            else
            {
                Abort("no replica caught up before the timeout");
            }
        }
    }

    private void Switch(string host, int port)
    {
        _isSwitching = true;
        log.FailingOver(host, port);
        upstream!.Follow(new HostAndPort(host, port), error => _isAccepted = error is null);
    }

    private void Abort(string reason)
    {
        log.FailoverAborted(reason);
        if (_isSwitching)
        {
            upstream!.Promote();
        }

        End();
    }

    private void End()
    {
        (_request, _isSwitching) = (null, false);
        state.IsFailingOver = false;
        guard.Update();
    }
}
