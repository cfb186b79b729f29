using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Detects failovers by comparing successive polls of a topology. This class is pure, and isn't thread-safe.</summary>
/// <param name="startTrace">Starts the trace of a possible failover.</param>
internal sealed class FailoverTracker(Func<TopologyTrace> startTrace)
{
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
    public Failover? Find(string node) =>
        _settling.Find(failover => failover.Followers.Contains(node) || failover.NewPrimary == node) ?? Current;

    /// <summary>Forgets the primaries, so that the next one isn't the result of a failover.</summary>
    public void Reset()
    {
        _primaries.Clear();
        _open.Clear();
        _settling.Clear();
    }

    /// <summary>Records an injected fault. It's ignored unless the node is a primary that hasn't already failed.</summary>
    public void RecordFault(string node, string cause, TimeRange time)
    {
        if (_primaries.ContainsKey(node) && Open(node) is { Failure: not { IsInjected: true } } failover)
        {
            failover.Failure = new(cause, time) { IsInjected = true, IsConfirmed = true };
        }
    }

    /// <summary>Records that the AppHost begins to promote a replica. The caller updates the request when it ends.</summary>
    /// <param name="request">The request.</param>
    /// <param name="replica">The name of the replica, or null if the administrator chooses one.</param>
    public Failover RecordRequest(PromotionRequest request, string? replica)
    {
        var primary = _primaries.Count == 1 ? _primaries.Keys.First() : _nodes.GetValueOrDefault(replica ?? "")?.Follows;
        var failover = Open(primary);
        failover.Request = request;
        return failover;
    }

    /// <summary>Records a poll, and returns what it has revealed. Polls must be in chronological order.</summary>
    public IReadOnlyList<FailoverUpdate> Observe(TopologySample sample)
    {
        foreach (var node in sample.Nodes)
        {
            _nodes[node.Name] = _nodes.GetValueOrDefault(node.Name, new()).Update(node, sample.Time);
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

    private Failover? FindOpen(string? primary) => _open.Find(failover => failover.OldPrimary == primary && failover.NewPrimary is null);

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
        var others = sample.Nodes.Where(node => node.IsPrimary && node.Name != primary.Name && node.IsInShardOf(primary));

        // A partitioned Cluster primary keeps its role, so it counts as replaced as soon as its replica has been promoted.
        var successor = others.FirstOrDefault(
            node => now is not { IsPrimary: true } || _nodes[node.Name].Promotion?.Latest == sample.Time.Latest);

        if (now is { Role: NodeRole.Unknown } && Open(primary.Name) is { Failure: not { IsInjected: true } } failed)
        {
            // A replica that claims the role shows that the servers agree on the failure.
            var isConfirmed = now.HasExited
                || sample.Nodes.Any(node => node.Role == NodeRole.Master && _nodes[node.Name].Follows == primary.Name && !node.IsPrimary);
            var time = failed.Failure?.Time ?? new(lastSeen, sample.Time.Latest);
            if (isConfirmed || failed.Failure is null)
            {
                failed.Failure = new(now.HasExited ? "exited" : "stopped responding", time) { IsConfirmed = isConfirmed };
            }
        }

        if (successor is null)
        {
            return;
        }

        _primaries.Remove(primary.Name);
        if (_primaries.ContainsKey(successor.Name))
        {
            // The slots have moved to another shard.
            _open.RemoveAll(failover => failover.OldPrimary == primary.Name);
        }
        else
        {
            _primaries[successor.Name] = (successor, sample.Time.Earliest);
            RecordPromotion(primary, successor, now, new(lastSeen, sample.Time.Latest));
        }
    }

    private void RecordPromotion(NodeSample primary, NodeSample successor, NodeSample? primaryNow, TimeRange time)
    {
        var failover = FindOpen(primary.Name) ?? FindOpen(primary: null) ?? Open(primary.Name);
        (failover.OldPrimary, failover.NewPrimary) = (primary.Name, successor.Name);
        failover.Outcome = _nodes[successor.Name].Promotion ?? time;

        // The promoted replica keeps the ID of the old replication stream, and the first offset that it didn't get from that stream.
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
        List<FailoverUpdate> updates = [];
        foreach (var failover in _open.Where(one => one.Request is null || one.Request.End <= sample.Time.Earliest).ToList())
        {
            var isServing = failover.OldPrimary is null
                || sample.Nodes.Any(node => node.Name == failover.OldPrimary && node is { IsPrimary: true, IsPartitioned: false });
            if (failover.NewPrimary is not null)
            {
                _settling.Add(failover);
            }
            else if (isServing && !(failover.Failure?.Time.Latest > sample.Time.Earliest))
            {
                failover.Outcome = sample.Time;
            }
            else
            {
                // A request that has failed doesn't explain a later promotion.
                failover.Request = failover is { Request.Promoted: null, Failure: not null } ? null : failover.Request;
                continue;
            }

            _open.Remove(failover);
            updates.AddRange(failover.IsConfirmed ? [new(failover)] : []);
        }

        return updates;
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
