namespace Simulation.Tests.Failover;

/// <summary>One shard of a cluster. The primaries of the other shards are modeled as the view of their majority.</summary>
internal sealed class ClusterModel(Rules rules, Bounds bounds) : ProtocolModel(rules, bounds)
{
    protected override void Start(int i)
    {
        Next[i].IsEligible = !Has(Rules.ProveThenOpen);
        Next[i].IsOpen = Nodes[i].IsPrimary && !Has(Rules.StartClosed);
    }

    // A node's role is stored in nodes.conf, so it survives a restart.
    protected override void Exit(int i)
    {
        base.Exit(i);
        (Next[i].IsPrimary, Next[i].Source) = (Nodes[i].IsPrimary, Nodes[i].Source);
    }

    protected override void Observe()
    {
        ref var owner = ref Next[NextWorld.Named];
        NextWorld.IsSuspected |= !owner.IsPrimary || owner.IsCut || owner.Process == Process.Down;
    }

    protected override bool IsBeingReplaced(int i) => NextWorld.Named != i || NextWorld.IsSuspected;

    protected override void AddMonitorSteps()
    {
        ref var owner = ref Nodes[World.Named];
        if (World.IsSuspected && owner.IsPrimary && !owner.IsCut && owner.Process != Process.Down)
        {
            Step("The cluster sees that {0} is healthy.", World.Named);
            NextWorld.IsSuspected = false;
        }

        if (CanFail && owner.Process == Process.Down && !owner.IsAddressReused)
        {
            Fault("A node of another shard takes the address of {0}.", World.Named).IsAddressReused = true;
        }
    }

    protected override void AddNodeSteps(int i)
    {
        base.AddNodeSteps(i);
        ref var node = ref Nodes[i];
        var owner = World.Named;
        if (i != owner && node.Source != owner && !node.IsCut)
        {
            Step("{0} learns that {1} owns the shard, and follows it.", i, owner).Source = owner;
            if (node.IsPrimary)
            {
                Demote(i, owner);
            }
        }

        if (node.IsPrimary)
        {
            Lead(i);
        }
        else if (!node.IsCut)
        {
            Follow(i, owner);
        }
    }

    private void Lead(int i)
    {
        ref var node = ref Nodes[i];
        if (node.Progress == Progress.HandingOver)
        {
            HandOver(i, node.Successor);
        }

        if (node.Progress != Progress.Idle)
        {
            return;
        }

        if (!node.HasClaimed && !node.IsRewriting && (node.IsOpen || (!node.IsStopping && MayResume(i))) && !node.IsCut)
        {
            Step(node.IsOpen ? "{0} saves its claim to a new epoch." : "{0} saves its claim to a new epoch, and resumes.", i);
            Claim(i);
            Promote(i);
            NextWorld.HasNotice &= World.Named != i;
            if (Has(Rules.CloseBeforeResuming))
            {
                CloseReplicas(i);
            }
        }

        if (!node.IsStopping || (node.IsOpen && !node.HasClaimed))
        {
            return;
        }

        Leave(i);
        for (var j = 0; j < Count; j++)
        {
            if (node.IsOpen && IsSuccessor(i, j))
            {
                Step("{0} pauses writes, and sends CLUSTER FAILOVER to {1}.", i, j).Progress = Progress.HandingOver;
                (Next[i].Successor, Next[i].IsPaused) = ((byte)j, true);
            }
        }
    }

    protected override void Leave(int i)
    {
        base.Leave(i);
        Next[i].Successor = 0;
        NextWorld.HasNotice |= Has(Rules.LeaveNotice) && !Nodes[i].IsCut && World.Named == i;
        for (var j = 0; j < Count; j++)
        {
            ExcuseUnreachableReplica(i, j);
        }
    }

    private void HandOver(int i, int successor)
    {
        Leave(i);
        if (Nodes[i].IsPaused && !Has(Rules.PauseUntilDemoted) && HasCaughtUp(i, successor))
        {
            Step("CLUSTER FAILOVER times out during the election, and {0} accepts writes again.", i).IsPaused = false;
        }

        if (World.Named == i && IsSuccessor(i, successor) && (HasCaughtUp(i, successor) || !Nodes[i].IsPaused))
        {
            Step("{0} wins the election of CLUSTER FAILOVER.", successor);
            Elect(successor);
        }
    }

    private bool MayResume(int i)
    {
        var allFollow = true;
        for (var j = 0; j < Count; j++)
        {
            allFollow &= j == i || (CanReach(i, j) && !Nodes[j].IsPrimary && Nodes[j].Source == i);
        }

        var isOwner = allFollow || (World.Named == i && !World.IsSuspected) || !Has(Rules.ConfirmOwnership);
        return isOwner && (Nodes[i].Record.Copy == Copy.Whole || !Has(Rules.TakeOver) || IsBest(i));
    }

    private void Follow(int i, int owner)
    {
        ref var node = ref Nodes[i];
        if (node.Source != Nobody && Nodes[node.Source].IsAddressReused && !Has(Rules.AuthenticateByName) && node.Data != 0)
        {
            Step("{0} copies the other shard's data from the address of {1}.", i, node.Source);
            CopyAll(i, data: 0);
        }

        var mayLift = node.IsEligible && !(node.IsStopping && Has(Rules.CloseBeforeStopping)) && World.IsSuspected && !World.HasNotice
            && !(IsReachable(owner) && Nodes[owner].IsPrimary);
        if (node.IsPromotable != mayLift && Has(Rules.NoFailoverByDefault))
        {
            Step(mayLift ? "{0} allows an automatic failover." : "{0} forbids an automatic failover.", i).IsPromotable = mayLift;
        }

        if (World.IsSuspected && node.Source == owner && (node.IsPromotable || (node.IsEligible && !Has(Rules.NoFailoverByDefault))))
        {
            Step("The cluster considers {1} down, and elects {0}.", i, owner);
            Elect(i);
        }

        var isCopyLost = !Nodes[owner].IsOpen && Nodes[owner].Record.Copy != Copy.Whole;
        if (node.Progress == Progress.Idle && !node.IsStopping && !node.IsRewriting && isCopyLost && IsBest(i))
        {
            Step("{0} has the best copy, and takes over from {1}.", i, owner);
            Elect(i);
        }
    }

    private bool IsBest(int i) => HearsFromAll(i) && Choose(i, mayResume: false) == i;

    private void Elect(int i)
    {
        Promote(i);
        Next[i].IsPromotable = false;
        (NextWorld.Named, NextWorld.IsSuspected, NextWorld.HasNotice) = ((byte)i, false, false);
    }
}
