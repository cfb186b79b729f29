using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.NearCaching;
using RedisLib.Resp;
using RedisLib.Routing;

namespace RedisLib.Modes.Raft;

/// <summary>
/// A group of RaftNode servers. All members are asked for the leader; writes go there with a number by which any leader knows whether they
/// were applied, so that one whose reply got lost is sent again and applied once. Reads that go to a follower are as fresh as those of the
/// leader, for the follower asks the leader how far it has to be.
/// </summary>
internal sealed class RaftConnection : SingleMasterConnection
{
    /// <summary>Lets a follower answer reads; a leader takes no notice of it.</summary>
    private static readonly RedisCommand FollowerReads = RedisCommand.Create("RAFT.READS", "FOLLOWER");

    private readonly Lock _lock = new();
    private readonly WriteNumbers _numbers = new(Random.Shared.NextInt64(1, long.MaxValue));

    /// <summary>
    /// Names of commands that the servers do not execute under a number, such as those on the server itself. There are as many as it has
    /// such commands.
    /// </summary>
    private readonly ConcurrentDictionary<string, bool> _plain = new(StringComparer.Ordinal);

    private RaftView _view;

    /// <summary>The last leader there was.</summary>
    private RedisEndpoint? _lastLeader;
    private volatile bool _isNumberingUnknown;

    public RaftConnection(RedisOptions options, ILoggerFactory loggerFactory)
        : base(options, loggerFactory)
    {
        _view = new RaftView(null, [], options.Endpoints);
        Nodes.Connect(options.Endpoints);
        StartRefresh();
    }

    public override async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) =>
        RaftJudge.Describe(await ReadAsync(cancellationToken).ConfigureAwait(false));

    protected override IReadOnlyList<RedisCommand> OptionalSetup => [FollowerReads];

    protected override bool MayReplicasLag => false;

    protected override CacheProtocol CacheProtocol => new LeaseProtocol();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    protected override async ValueTask<(RespValue Reply, NodeConnection Node)> WriteAsync(
        RedisCommand command, int slot, Deadline deadline, CancellationToken cancellationToken)
    {
        if (_isNumberingUnknown || _plain.ContainsKey(command.Name))
        {
            return await base.WriteAsync(command, slot, deadline, cancellationToken).ConfigureAwait(false);
        }

        var number = await NumberAsync(command, deadline, cancellationToken).ConfigureAwait(false);
        try
        {
            return await CallAsync(number.Number(command), slot, Access.RepeatableWrite, deadline, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisServerException refusal) when (MustBePlain(command, refusal))
        {
            return await base.WriteAsync(command, slot, deadline, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _numbers.End(number);
        }
    }

    /// <summary>Takes the node for the leader to which another one sends its clients: it has heard of the election first.</summary>
    protected override Redirection? Redirect(RedisCommand command, RespValue reply, NodeConnection answered, int slot)
    {
        var redirection = Redirection.Parse(command, reply, answered.Endpoint, slot, out _);
        if (redirection is { Target: var target })
        {
            TriggerRefresh();
            lock (_lock)
            {
                if (_view.Leader == answered.Endpoint && _view.Known.Contains(target))
                {
                    Publish(_view with { Leader = target, Followers = [.. _view.Followers.Where(follower => follower != target)] });
                }
            }
        }

        return redirection;
    }

    protected override async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        var reports = await ReadAsync(cancellationToken).ConfigureAwait(false);
        RaftView view;
        lock (_lock)
        {
            view = RaftView.Of(reports, Options.Endpoints, _view);
            Absence = view.Leader is null ? RaftJudge.Describe(reports).ProblemText : Absence;
            Publish(view);
        }

        if (view.Leader is { } leader
            && _lastLeader is { } old
            && leader != old
            && Array.Exists(reports, report => report.Endpoint == old && report.Info is null))
        {
            // Calls that wait on the old leader go to the new one at once. An old leader that answers redirects them itself.
            Nodes.Close(Nodes.Get(old), $"{leader} leads now");
        }

        _lastLeader = view.Leader ?? _lastLeader;
        Nodes.Keep(view.Leader is { } kept ? view.Known.Append(kept).ToHashSet() : view.Known.ToHashSet());
        return HasSettled ? RefreshIntervals.Settled : RefreshIntervals.Unsettled;
    }

    private Task<RaftNodeReport[]> ReadAsync(CancellationToken cancellationToken) =>
        RaftNodeReport.ReadAsync(Volatile.Read(ref _view).Known.Select(Nodes.Get), Roles, AnswerTimeout, cancellationToken);

    private void Publish(RaftView view)
    {
        if (view.Leader != _view.Leader)
        {
            BeginSettling();
        }

        Volatile.Write(ref _view, view);
        Publish(new ServingNodes(view.Leader is { } leader ? Nodes.Get(leader) : null, [.. view.Followers.Select(Nodes.Get)], []));
    }

    /// <summary>Takes a number, and waits for one while too many writes are not over.</summary>
    private async ValueTask<WriteNumber> NumberAsync(RedisCommand command, Deadline deadline, CancellationToken cancellationToken)
    {
        while (true)
        {
            var room = _numbers.Room;
            if (_numbers.TryTake(out var number))
            {
                return number;
            }

            if (deadline.HasPassed)
            {
                throw Unavailable(command, mayHaveBeenApplied: false, $"{WriteNumbers.MaxAhead} writes wait for their replies");
            }

            await room.WaitAsync(deadline.Remaining, Options.TimeProvider, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Whether the server has not executed a write because it does not execute it under a number, or knows no numbers at all. The error
    /// then names RAFT.ONCE, which no error of the write itself does.
    /// </summary>
    private bool MustBePlain(RedisCommand command, RedisServerException refusal)
    {
        if (refusal.ServerMessage.EndsWith($"cannot be executed within '{WriteNumber.Once}'", StringComparison.OrdinalIgnoreCase))
        {
            _plain[command.Name] = true;
            return true;
        }

        if (!IsUnknownCommand(refusal.ServerMessage, WriteNumber.Once))
        {
            return false;
        }

        _isNumberingUnknown = true;
        return true;
    }
}
