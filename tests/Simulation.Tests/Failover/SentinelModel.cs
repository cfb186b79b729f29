namespace Simulation.Tests.Failover;

/// <summary>
/// A Sentinel topology. The sentinels are modeled as the view of their majority, and the private progress of the one that leads a failover.
/// </summary>
internal sealed class SentinelModel(Rules rules, Bounds bounds) : MasterReplicaModel(rules, bounds)
{
    protected override void Initialize()
    {
        for (var i = 0; i < Count; i++)
        {
            Next[i].IsPromotable = true;
        }
    }

    protected override void Start(int i)
    {
        base.Start(i);
        Next[i].IsPromotable = !Has(Rules.RejectSlaveOf) || !Has(Rules.ProveThenOpen);
    }

    // Sentinels also consider a primary down if it reports that it's a replica. They may act on a suspicion until they've cleared it.
    protected override void Observe()
    {
        ref var named = ref Next[NextWorld.Named];
        NextWorld.IsSuspected = !NextWorld.HasNotice && (NextWorld.IsSuspected || !named.IsPrimary || named.IsCut);
    }

    protected override bool IsBeingReplaced(int i) =>
        NextWorld.Named != i || NextWorld.IsSuspected || NextWorld.Leader != Leader.None || NextWorld.Unpublished != Nobody;

    protected override void AddNodeSteps(int i)
    {
        base.AddNodeSteps(i);
        ref var node = ref Nodes[i];
        if (node.Progress == Progress.Prepared)
        {
            Step("{0} saves its intent, and runs FAILOVER TO {1}.", i, node.Successor);
            RunFailover(i, node.Successor);
        }

        if (node.Progress != Progress.Idle || node.IsStopping)
        {
            return;
        }

        if (!node.IsPrimary && node.IsEligible && !node.IsPromotable && MayOpen(i, node.Source))
        {
            Step("{0} starts to accept SLAVEOF.", i).IsPromotable = true;
        }

        if (node.IsPrimary && IsInOffice(i) && ReachesSentinels(i) && !node.HasIntent)
        {
            if (World.HasNotice)
            {
                Step("{0} releases the sentinels.", i);
                NextWorld.HasNotice = false;
            }

            for (var j = 0; j < Count && CanOperate; j++)
            {
                if (IsSuccessor(i, j))
                {
                    BeginHandover(i, j);
                }
            }
        }
    }

    protected override void AddMonitorSteps()
    {
        if (World.AreMonitorsStopped)
        {
            Step("The sentinels start.");
            NextWorld.AreMonitorsStopped = false;
            return;
        }

        if (CanOperate)
        {
            Operation("The sentinels stop.");
            NextWorld.AreMonitorsStopped = true;
            EndFailover();
        }

        if (World.IsLeaderDead)
        {
            Step("The sentinel that died starts, and publishes what it had saved.");
            NextWorld.IsLeaderDead = false;
            if (World.Unpublished != Nobody)
            {
                Publish(World.Unpublished);
            }
        }

        var isHealthy = IsReachable(World.Named) && Nodes[World.Named].IsPrimary;
        if (World.IsSuspected && isHealthy)
        {
            Step("The sentinels see that {0} is healthy.", World.Named);
            NextWorld.IsSuspected = false;
        }

        for (var i = 0; i < Count; i++)
        {
            if (i != World.Named && isHealthy && IsReachable(i) && Nodes[i] is { IsPrimary: true, IsPromotable: true, IsPaused: false })
            {
                Step("A sentinel makes {0} a replica of {1}.", i, World.Named);
                Demote(i, World.Named);
            }

            // A sentinel's information about a replica can be arbitrarily old, so it may select one whose priority is 0 by now.
            if (i != World.Named && World.IsSuspected && World.Leader == Leader.None && IsReachable(i))
            {
                Step("The sentinels consider {1} down, and their leader selects {0}.", i, World.Named);
                (NextWorld.Leader, NextWorld.Selected) = (Leader.Selected, (byte)i);
            }
        }

        if (World.Leader != Leader.None)
        {
            ContinueFailover(World.Selected);
        }
    }

    protected override bool MayFollowUnclaimed(int i, int primary) =>
        !Has(Rules.FollowNamedOnly) || (ReachesSentinels(i) && World.Named == primary);

    protected override bool IsElected(int i)
    {
        ref var node = ref Nodes[i];
        var isQuiet = !Has(Rules.AwaitLeader) || World.Leader == Leader.None;
        if (node.Progress == Progress.Candidate && !IsFenced(i))
        {
            return false;
        }

        var isStillNamed = World.Named == i && !World.IsLeaderDead && isQuiet
            && node.Record.Primary == i && node.Record.Copy == Copy.Whole && !node.HasIntent;
        return ReachesSentinels(i) && (isStillNamed || base.IsElected(i));
    }

    protected override void Declare(int i)
    {
        if (Has(Rules.CloseOtherReplicas))
        {
            CloseReplicas(i);
        }

        Hold(i, Rules.HoldBeforeResuming);
    }

    // The candidate has just read the configuration epoch, and announces itself with the next one.
    protected override void AllowAnnouncement(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            Next[j].MayAnnounce = j == i;
        }

        if (Has(Rules.AnnounceFirst))
        {
            Publish(i);
        }
    }

    protected override bool IsInOffice(int i) => Nodes[i].HasClaimed && World.Named == i && !Nodes[i].MayAnnounce;

    protected override bool IsSuperseded(int i) =>
        base.IsSuperseded(i) || (ReachesSentinels(i) && World.Named != i && !MayAnnounce(i));

    protected override void TakeOffice(int i)
    {
        ref var node = ref Nodes[i];
        var mayClaim = ReachesSentinels(i) && (World.Named == i || MayAnnounce(i));
        if (!node.HasClaimed && (mayClaim || !Has(Rules.AskBeforeClaiming)))
        {
            base.TakeOffice(i);
        }
        else if (!node.HasClaimed && node.IsStopping && !ReachesSentinels(i))
        {
            // An unconfirmed record supersedes the node's predecessor, but not a primary that was chosen later.
            Leave(i);
            NameSuccessor(i, i);
        }

        if (node.HasClaimed && ReachesSentinels(i) && (World.Named == i || Has(Rules.Announce)) && MayAnnounce(i))
        {
            Step("{0} announces itself to the sentinels.", i);
            Publish(i);
        }
    }

    protected override void BeginHandover(int i, int successor)
    {
        if (!ReachesSentinels(i) || World.Leader != Leader.None)
        {
            return;
        }

        const string Text = "{0} begins a handover, and a sentinel selects {1}.";
        ref var node = ref Step(Text, i, successor, isExternal: !Nodes[i].IsStopping);
        NextWorld.Operations += (byte)(node.IsStopping ? 0 : 1);
        (node.Progress, node.Successor) = (Progress.Prepared, (byte)successor);
        (NextWorld.Leader, NextWorld.Selected) = (Has(Rules.MuteSentinel) ? Leader.Waiting : Leader.Selected, (byte)successor);
        Hold(i, Rules.HoldBeforeHandover);
    }

    protected override void Succeed(int successor, bool isContested)
    {
        Promote(successor);
        Next[successor].MayAnnounce = true;
        Next[successor].IsIsolated = isContested && Has(Rules.ExcuseUnannouncedWrites);
    }

    protected override void Leave(int i)
    {
        base.Leave(i);
        Hold(i, Rules.LeaveNotice);
        for (var j = 0; j < Count; j++)
        {
            if (World.AreMonitorsStopped || (World.Leader == Leader.Selected && World.Selected == j))
            {
                ExcuseUnreachableReplica(i, j);
            }
        }
    }

    private bool ReachesSentinels(int i) => !Nodes[i].IsCut && !World.AreMonitorsStopped;

    private bool IsFenced(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            if (CanReach(i, j) && Nodes[j].IsPromotable && Has(Rules.CloseOtherReplicas))
            {
                return false;
            }
        }

        return World.HasNotice || !Has(Rules.HoldBeforeResuming);
    }

    private bool MayAnnounce(int i) =>
        Nodes[i].MayAnnounce || (!Has(Rules.AnnounceOnce) && !(IsReachable(World.Named) && Nodes[World.Named].IsPrimary));

    private bool MayOpen(int i, int source) =>
        !Has(Rules.OpenWhenHealthy)
        || (ReachesSentinels(i) && World.Named == source && !World.IsSuspected && CanReach(i, source) && Nodes[source].IsPrimary
            && !Nodes[source].IsStopping && (World.Leader == Leader.None || !Has(Rules.AwaitLeader)));

    private void Hold(int i, Rules rule) => NextWorld.HasNotice |= Has(rule) && ReachesSentinels(i);

    private void ContinueFailover(int i)
    {
        var isPromoted = World.Leader == Leader.Waiting && IsReachable(i) && Nodes[i].IsPrimary;
        if (World.Leader == Leader.Selected && IsReachable(i) && Nodes[i].IsPromotable && !Nodes[i].IsPrimary)
        {
            Step("The leading sentinel promotes {0}.", i);
            Succeed(i, isContested: true);
            NextWorld.Leader = Leader.Waiting;
        }
        else if (isPromoted)
        {
            Step("The leading sentinel sees that {0} is a primary, and tells the others.", i);
            Publish(i);
            EndFailover();
        }
        else
        {
            Step("The failover of the leading sentinel times out.");
            EndFailover();
        }

        if (CanFail && !World.IsLeaderDead)
        {
            Fault(isPromoted ? "The leading sentinel sees that {0} is a primary, but dies." : "The leading sentinel dies.", i);
            (NextWorld.IsLeaderDead, NextWorld.Unpublished) = (true, isPromoted ? (byte)i : Nobody);
            EndFailover();
        }
    }

    private void EndFailover() => (NextWorld.Leader, NextWorld.Selected) = (Leader.None, 0);

    // A higher configuration epoch replaces every earlier configuration, including one that wasn't published.
    private void Publish(int primary)
    {
        (NextWorld.Named, NextWorld.Unpublished, NextWorld.IsSuspected) = ((byte)primary, Nobody, false);
        if (World.Named != primary)
        {
            EndFailover();
        }

        for (var j = 0; j < Count; j++)
        {
            Next[j].MayAnnounce = false;
        }
    }
}
