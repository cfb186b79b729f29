using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Detects failovers by comparing successive polls of a topology. This class isn't thread-safe.</summary>
/// <param name="startTrace">Starts the trace of a possible failover.</param>
internal sealed class FailoverTracker(Func<TopologyTrace> startTrace)
{
    /// <summary>The time to wait for a late promotion after the primary has recovered or a request has failed.</summary>
    private static readonly TimeSpan LatePromotionLimit = TimeSpan.FromSeconds(3);

    /// <summary>The last poll in which each shard's primary was serving, keyed by node name.</summary>
    private readonly Dictionary<string, (NodeSample Node, DateTimeOffset Time)> _primaries = new(StringComparer.Ordinal);
    private readonly Dictionary<string, NodeHistory> _nodes = new(StringComparer.Ordinal);

    /// <summary>The failovers whose outcome hasn't been reported.</summary>
    private readonly List<Failover> _open = [];

    /// <summary>The reported failovers that still have nodes that don't follow the new primary.</summary>
    private readonly List<Failover> _settling = [];

    /// <summary>Gets the failover that is in progress, or null.</summary>
    public Failover? Current => _open.FindLast(failover => failover.IsConfirmed);

    /// <summary>Returns the failover that affects a node, or null.</summary>
    public Failover? Find(string node) => _settling.Find(failover => failover.Followers.Contains(node)) ?? Current;

    /// <summary>Clears the known primaries, so that the next observed primary isn't reported as a failover.</summary>
    public void Reset()
    {
        _primaries.Clear();
        _open.RemoveAll(failover => failover.NewPrimary is null && !failover.HasRecovered);
        _settling.Clear();
    }

    /// <summary>Records an injected fault. It's ignored unless the node is a primary that is still responding.</summary>
    public void RecordFault(string node, string cause, TimeRange time)
    {
        if (_primaries.ContainsKey(node) && Open(node) is not { WasSilent: true, Failure.IsConfirmed: true } and var failover)
        {
            failover.Failure = new(cause, time) { IsInjected = true, IsConfirmed = true };
        }
    }

    /// <summary>Records that the AppHost begins to promote a replica.</summary>
    /// <param name="request">The request.</param>
    /// <param name="replica">The name of the replica, or null if the administrator chooses one.</param>
    public void RecordRequest(PromotionRequest request, string? replica)
    {
        var primary = _primaries.Count == 1 ? _primaries.Keys.First() : _nodes.GetValueOrDefault(replica ?? "")?.Follows;
        Open(primary).Request = request;
    }

    /// <summary>Records a poll, and returns the resulting updates. Polls must be in chronological order.</summary>
    public IReadOnlyList<FailoverUpdate> Observe(TopologySample sample)
    {
        foreach (var node in sample.Nodes)
        {
            _nodes[node.Name] = _nodes.GetValueOrDefault(node.Name, new()).Update(node, sample.Time);
        }

        // Stopping the whole topology isn't a failure.
        if (sample.Nodes.Count > 1 && sample.Nodes.All(node => node.HasExited) && !_open.Exists(one => one.Failure is { IsInjected: true }))
        {
            Reset();
        }

        foreach (var (primary, lastSeen) in _primaries.Values.ToList())
        {
            Compare(primary, lastSeen, sample);
        }

        foreach (var primary in sample.Nodes.Where(node => node.IsPrimary).OrderByDescending(node => _primaries.ContainsKey(node.Name)))
        {
            if (_primaries.ContainsKey(primary.Name) || !_primaries.Values.Any(known => known.Node.IsInShardOf(primary)))
            {
                _primaries[primary.Name] = (primary, sample.Time.Earliest);
            }
        }

        return [.. CloseFailovers(sample), .. FindFollowers(sample)];
    }

    private Failover? FindOpen(string? primary, bool hasRecovered = false) => _open.FindLast(
        failover => failover.OldPrimary == primary && failover.NewPrimary is null && failover.HasRecovered == hasRecovered);

    private Failover Open(string? primary)
    {
        if (FindOpen(primary) is { } existing)
        {
            return existing;
        }

        _open.Add(new(startTrace()) { OldPrimary = primary });
        return _open[^1];
    }

    /// <summary>Checks whether a primary has failed or has been replaced.</summary>
    private void Compare(NodeSample primary, DateTimeOffset lastSeen, TopologySample sample)
    {
        var now = sample.Nodes.FirstOrDefault(node => node.Name == primary.Name);
        if (now is { Role: NodeRole.Unknown })
        {
            RecordSilence(now, lastSeen, sample);
        }

        var others = sample.Nodes.Where(node => node.IsPrimary && node.Name != primary.Name && node.IsInShardOf(primary)).ToList();
        if (others.Find(node => IsSuccessor(node, primary, now, sample.Time)) is { } successor)
        {
            RecordPromotion(primary, successor, now, new(lastSeen, sample.Time.Latest));
            _primaries.Remove(primary.Name);
            _primaries[successor.Name] = (successor, sample.Time.Earliest);
            _nodes[primary.Name] = _nodes[primary.Name].Replace();
        }
        else if (others.Count > 0 && primary.Slots.Count > 0 && now is not ({ IsPrimary: true } or { Role: NodeRole.Unknown }))
        {
            // The slots have moved to other shards.
            _primaries.Remove(primary.Name);
            _open.RemoveAll(failover => failover.OldPrimary == primary.Name);
        }
    }

    private void RecordSilence(NodeSample primary, DateTimeOffset lastSeen, TopologySample sample)
    {
        var failover = Open(primary.Name);
        failover.WasSilent = true;

        // If a replica reports that it's now a primary, the servers have agreed that the old primary failed.
        var isConfirmed = primary.HasExited || sample.Nodes.Any(node =>
            node is { Role: NodeRole.Master, IsPrimary: false } && _nodes[node.Name] is { IsReplaced: false } history
            && history.Follows == primary.Name);
        if (failover.Failure is null || (isConfirmed && !failover.Failure.IsInjected))
        {
            var time = failover.Failure?.Time ?? new(lastSeen, sample.Time.Latest);
            failover.Failure = new(primary.HasExited ? "exited" : "stopped responding", time) { IsConfirmed = isConfirmed };
        }
    }

    /// <summary>Returns whether a node that serves a primary's data has replaced that primary.</summary>
    /// <param name="node">The node.</param>
    /// <param name="primary">The primary in the last poll in which it was serving.</param>
    /// <param name="now">The primary in this poll, or null if it has left the topology.</param>
    /// <param name="poll">The time of this poll.</param>
    private bool IsSuccessor(NodeSample node, NodeSample primary, NodeSample? now, TimeRange poll) => _nodes[node.Name] switch
    {
        _ when _primaries.ContainsKey(node.Name) => false,

        // A former primary that still claims the role doesn't take over merely because the current one misses a poll.
        { IsReplaced: true } => !node.IsPartitioned && now is null or { Role: NodeRole.Replica } or { HasExited: true },

        // Another shard can have some of the slots during a resize.
        { Follows: var followed } when primary.Slots.Count > 0 && followed != primary.Name => false,

        // A partitioned Cluster primary keeps its role after its replica has been promoted.
        { Promotion: var promotion } => now is not { IsPrimary: true } || promotion?.Latest == poll.Latest,
    };

    private void RecordPromotion(NodeSample primary, NodeSample successor, NodeSample? primaryNow, TimeRange time)
    {
        var unassigned = FindOpen(primary: null);
        var failover = FindOpen(primary.Name) ?? unassigned
            ?? FindOpen(primary.Name, hasRecovered: true) ?? FindOpen(primary: null, hasRecovered: true) ?? Open(primary.Name);
        if (unassigned is not null && unassigned != failover && failover.Request is null)
        {
            failover.Request = unassigned.Request;
            _open.Remove(unassigned);
        }

        (failover.OldPrimary, failover.NewPrimary) = (primary.Name, successor.Name);
        failover.Outcome = _nodes[successor.Name].Promotion ?? time;
        _nodes[successor.Name] = _nodes[successor.Name] with { IsReplaced = false };

        // After a promotion, master_replid2 is the old primary's replication ID, and second_repl_offset is the first byte not received.
        var source = new[] { primaryNow, primary }.FirstOrDefault(node => node?.Info.GetValueOrDefault("master_replid") is { } id
            && id == successor.Info.GetValueOrDefault("master_replid2"));
        failover.MinLag = source is null
            ? null
            : Math.Max(0, source.Info.GetNumber("master_repl_offset") - (successor.Info.GetNumber("second_repl_offset") - 1));

        var followers = _nodes.Where(node => node.Value.Follows == primary.Name || node.Value.Follows == successor.Name);
        failover.Followers.UnionWith(followers.Select(node => node.Key).Append(primary.Name).Except([successor.Name]));
        _settling.RemoveAll(earlier => earlier.NewPrimary == primary.Name);
    }

    /// <summary>Closes the failovers that have an outcome, and returns those for which there is evidence.</summary>
    private List<FailoverUpdate> CloseFailovers(TopologySample sample)
    {
        var finished = _open.Where(one => one.Request is null || one.Request.End <= sample.Time.Earliest).ToList();
        foreach (var failover in finished.Where(one => one is { NewPrimary: null, HasRecovered: false }))
        {
            var isServing = failover.OldPrimary is null
                || sample.Nodes.Any(node => node.Name == failover.OldPrimary && node is { IsPrimary: true, IsPartitioned: false });
            if (isServing && !(failover.Failure?.Time.Latest > sample.Time.Earliest))
            {
                (failover.HasRecovered, failover.Outcome) = (true, sample.Time);
            }
            else if (failover is { Request.Promoted: null, Failure: not null })
            {
                // Discard the failed request, so that it isn't reported as the cause of a later promotion.
                failover.Request = null;
            }
        }

        var closed = finished.FindAll(failover => failover.NewPrimary is not null
            || (failover.HasRecovered && (!failover.IsConfirmed || sample.Time.Earliest - failover.Outcome.Latest > LatePromotionLimit)));
        _open.RemoveAll(closed.Contains);
        _settling.AddRange(closed.Where(failover => failover.NewPrimary is not null));
        return [.. closed.Where(failover => failover.IsConfirmed).Select(failover => new FailoverUpdate(failover))];
    }

    private List<FailoverUpdate> FindFollowers(TopologySample sample)
    {
        _settling.RemoveAll(failover => failover.Followers.Count == 0);
        List<FailoverUpdate> updates = [];
        foreach (var failover in _settling)
        {
            foreach (var node in sample.Nodes.Where(node => node.IsHealthy && node.Follows == failover.NewPrimary))
            {
                updates.AddRange(failover.Followers.Remove(node.Name) ? [new(failover, (node.Name, _nodes[node.Name].Link))] : []);
            }
        }

        return updates;
    }
}
