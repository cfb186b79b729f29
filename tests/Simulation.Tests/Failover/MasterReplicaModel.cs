namespace Simulation.Tests.Failover;

/// <summary>A master-replica topology, in which only the nodes' own scripts change roles.</summary>
internal class MasterReplicaModel(Rules rules, Bounds bounds) : ProtocolModel(rules, bounds)
{
    protected override void AddNodeSteps(int i)
    {
        base.AddNodeSteps(i);
        ref var node = ref Nodes[i];
        switch (node.Progress)
        {
            case Progress.Idle when node.IsPrimary:
                Lead(i);
                break;
            case Progress.Idle when !node.IsStopping:
                FollowOrStand(i);
                break;
            case Progress.Chosen:
                Step("{0} declares that it's a candidate.", i).Progress = Progress.Candidate;
                Next[i].Source = Has(Rules.DetachCandidate) ? Nobody : node.Source;
                Declare(i);
                break;
            case Progress.Candidate when Has(Rules.DeclareThenCheck) && !IsChosen(i):
                Step("{0} asks again, and withdraws.", i).Progress = Progress.Idle;
                break;
            case Progress.Candidate when !node.IsRewriting:
                Step("{0} saves its claim to a new epoch.", i).Progress = Progress.Claimed;
                Claim(i);
                AllowAnnouncement(i);
                break;
            case Progress.Claimed:
                Step("{0} promotes itself.", i).Progress = Progress.Idle;
                Promote(i);
                break;
            case Progress.HandingOver:
                HandOver(i, node.Successor);
                break;
            case Progress.HandedOver:
                Step("{0} records that {1} is its successor.", i, node.Source).Progress = Progress.Idle;
                NameSuccessor(i, node.Source);
                break;
        }
    }

    protected override void AddMonitorSteps()
    {
    }

    protected override void Observe()
    {
    }

    protected override bool IsBeingReplaced(int i) => false;

    protected override void Start(int i)
    {
        Next[i].IsEligible = !Has(Rules.ProveThenOpen);
        if (!Has(Rules.StartClosed) && Nodes[i].Record.Primary == i)
        {
            Promote(i);
        }
    }

    protected virtual void AllowAnnouncement(int i)
    {
    }

    protected virtual void Declare(int i)
    {
    }

    protected virtual bool MayFollowUnclaimed(int i, int primary) => true;

    protected virtual bool IsElected(int i) => HearsFromAll(i) && Choose(i) == i;

    protected virtual bool IsSuperseded(int i) => Nodes[i].HasClaimed && GetKnownEpoch(i) > Nodes[i].Record.Epoch;

    protected virtual void TakeOffice(int i)
    {
        Step("{0} saves its claim to a new epoch.", i);
        Claim(i);
    }

    protected virtual bool IsInOffice(int i) => Nodes[i].HasClaimed;

    protected virtual void BeginHandover(int i, int successor)
    {
        Step("{0} saves its intent, and runs FAILOVER TO {1}.", i, successor);
        RunFailover(i, successor);
    }

    protected void RunFailover(int i, int successor)
    {
        Next[i].Progress = Progress.HandingOver;
        Next[i].Successor = (byte)successor;
        Next[i].IsPaused = Next[i].HasIntent = true;
    }

    protected virtual void Succeed(int successor, bool isContested) => Promote(successor);

    private void Lead(int i)
    {
        ref var node = ref Nodes[i];
        if (Has(Rules.StepDown) && IsSuperseded(i))
        {
            Step("{0} learns that it was replaced, and steps down.", i);
            Demote(i, Nobody);
            return;
        }

        if (!IsInOffice(i) && !node.IsRewriting)
        {
            TakeOffice(i);
        }

        if (node.IsStopping && node.HasClaimed)
        {
            Leave(i);
        }

        // After a FAILOVER has failed, only the successor can tell whether it was promoted.
        if (node.HasIntent && Has(Rules.SettleHandover))
        {
            if (CanReach(i, node.Successor) && !Nodes[node.Successor].IsPrimary)
            {
                Step("{0} sees that {1} wasn't promoted, and clears its intent.", i, node.Successor).HasIntent = false;
                Next[i].Successor = 0;
            }

            return;
        }

        for (var j = 0; j < Count; j++)
        {
            if (node.IsStopping && IsInOffice(i) && IsSuccessor(i, j))
            {
                BeginHandover(i, j);
            }
        }
    }

    private void FollowOrStand(int i)
    {
        var hasPrimary = CanReach(i, Nodes[i].Source) && Nodes[Nodes[i].Source].IsPrimary;
        for (var j = 0; j < Count; j++)
        {
            ref var peer = ref Nodes[j];
            var isCurrent = peer.HasClaimed ? peer.Record.Epoch + 1 >= Nodes[i].Record.Epoch : MayFollowUnclaimed(i, j);
            if (!hasPrimary && peer.IsPrimary && isCurrent && CanReach(i, j))
            {
                Step("{0} follows {1}.", i, j).Source = (byte)j;
            }
        }

        if (IsChosen(i))
        {
            Step("{0} finds no primary, and chooses itself.", i).Progress = Progress.Chosen;
        }
    }

    private bool IsChosen(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            if (CanReach(i, j) && (Nodes[j].IsPrimary || Nodes[j].Progress is Progress.Candidate or Progress.Claimed))
            {
                return false;
            }
        }

        return !Nodes[i].IsPrimary && IsElected(i);
    }

    private void HandOver(int i, int successor)
    {
        Step("The FAILOVER of {0} times out.", i);
        Abort(i);
        if (!IsSuccessor(i, successor) || !HasCaughtUp(i, successor))
        {
            return;
        }

        Step("FAILOVER makes {1} the primary, and {0} its replica.", i, successor);
        Succeed(successor, isContested: false);
        Demote(i, successor);
        Next[i].Progress = Progress.HandedOver;
        if (CanFail)
        {
            // The server aborts a FAILOVER if the connection breaks, even if the successor has already been promoted.
            Fault("FAILOVER makes {1} the primary, but the reply is lost, so {0} remains a primary too.", i, successor).IsIsolated = true;
            Succeed(successor, isContested: true);
            Abort(i);
        }
    }

    private void Abort(int i)
    {
        Next[i].Progress = Progress.Idle;
        Next[i].IsPaused = false;
        if (!Has(Rules.SettleHandover))
        {
            Next[i].HasIntent = false;
            Next[i].Successor = 0;
        }
    }
}
