using System.Numerics;

namespace Simulation.Tests.Failover;

/// <summary>Replication, records, and graceful stops, which work the same way in every topology.</summary>
internal abstract class ProtocolModel(Rules rules, Bounds bounds) : Model(rules, bounds)
{
    // Claimed epochs are multiples of this number, which leaves room for the unconfirmed epochs between them.
    private const int EpochStep = 8;

    protected override void AddNodeSteps(int i)
    {
        ref var node = ref Nodes[i];
        if (!node.IsPrimary && CanReach(i, node.Source) && Nodes[node.Source].IsPrimary && Nodes[node.Source].IsOpen)
        {
            Replicate(i, node.Source);
        }

        if (node.Progress == Progress.Leaving && !node.IsRewriting)
        {
            Step("{0} exits.", i);
            SaveOffsetAndExit(i);
        }

        if (node.Progress != Progress.Idle)
        {
            return;
        }

        if (!node.IsStopping && CanOperate)
        {
            BeginStop(i);
        }

        if (node.IsStopping && !node.IsPrimary && !node.IsRewriting)
        {
            Step("{0} is a replica, and exits.", i);
            SaveOffsetAndExit(i);
        }
    }

    protected byte GetKnownEpoch(int i)
    {
        var epoch = Nodes[i].Record.Epoch;
        for (var j = 0; j < Count; j++)
        {
            epoch = CanReach(i, j) && Nodes[j].Record.IsConfirmed ? Math.Max(epoch, Nodes[j].Record.Epoch) : epoch;
        }

        return epoch;
    }

    protected void Claim(int i)
    {
        var last = Has(Rules.IncreasingEpochs) ? World.Epoch : Nodes[i].IsPrimary ? Nodes[i].Record.Epoch : GetKnownEpoch(i);
        var epoch = NextWorld.Epoch = checked((byte)(last - (last % EpochStep) + EpochStep));
        Next[i].Record = new() { Epoch = epoch, Primary = (byte)i, Offset = Nodes[i].Data, Copy = Copy.Whole, IsConfirmed = true };
        Next[i].HasClaimed = Next[i].IsEligible = true;
        Next[i].HasIntent = false;
    }

    protected void Promote(int i)
    {
        // A server that has restarted has a new replication ID, so its replicas need a full synchronization.
        for (var j = 0; j < Count; j++)
        {
            Next[j].HasOffset &= Nodes[i].HasOffset;
        }

        Next[i].IsPrimary = Next[i].IsOpen = Next[i].HasOffset = true;
        Next[i].Source = Nobody;
    }

    protected void Demote(int i, int source)
    {
        ref var node = ref Next[i];
        node.IsPrimary = node.IsOpen = node.IsPaused = node.HasClaimed = node.MayAnnounce = node.IsEligible = node.IsPromotable = false;
        node.Record.Offset = Nodes[i].HasClaimed ? node.Data : node.Record.Offset;
        node.Source = (byte)source;
        node.Progress = Progress.Idle;
        node.Successor = 0;
    }

    protected void NameSuccessor(int i, int successor)
    {
        Next[i].HasIntent = false;
        if (Has(Rules.NameSuccessor))
        {
            ref var record = ref Next[i].Record;
            record = record with { Epoch = (byte)(record.Epoch + 1), Primary = (byte)successor, IsConfirmed = false };
        }
    }

    protected virtual void Leave(int i)
    {
        Step("{0} gives up on a handover, and tries to leave a notice.", i).Progress = Progress.Leaving;
        Next[i].IsPaused |= Has(Rules.PauseBeforeLeaving);
        if (Has(Rules.CloseReplicasOnStop))
        {
            CloseReplicas(i);
        }
    }

    /// <summary>Treats a stopping primary as cut off from a replica that it can neither close nor keep from being promoted.</summary>
    protected void ExcuseUnreachableReplica(int i, int j)
    {
        if (Nodes[j].IsCut && Nodes[j].IsPromotable && Has(Rules.ExcuseUnreachableReplicas))
        {
            Next[j].Excused |= Nodes[i].Data;
        }
    }

    protected void CloseReplicas(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            Next[j].IsPromotable &= !CanReach(i, j) || Nodes[j].IsPrimary;
        }
    }

    protected bool IsSuccessor(int i, int j) =>
        CanReach(i, j) && Nodes[j].Source == i && Nodes[j].IsEligible && IsLinked(j, i)
        && !(Nodes[j].IsStopping && Has(Rules.CloseBeforeStopping));

    protected bool HasCaughtUp(int i, int j) => Nodes[j].Data == Nodes[i].Data || !Has(Rules.HandOverAtomically);

    protected bool HearsFromAll(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            if (j != i && !CanReach(i, j) && Has(Rules.HearFromAll))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the node that should be the primary, according to the records that a node can read.</summary>
    protected int Choose(int i, bool mayResume = true)
    {
        int best = i, confirmed = 0;
        var newest = Nodes[i].Record;
        for (var j = 0; j < Count; j++)
        {
            if (j == i || CanReach(i, j))
            {
                ref var record = ref Nodes[j].Record;
                best = Rank(j) > Rank(best) ? j : best;
                confirmed = record.IsConfirmed ? Math.Max(confirmed, record.Epoch) : confirmed;
                newest = (record.Epoch, record.IsConfirmed).CompareTo((newest.Epoch, newest.IsConfirmed)) > 0 ? record : newest;
            }
        }

        ref var named = ref Nodes[newest.Primary].Record;
        var resumes = (newest.Primary == i || CanReach(i, newest.Primary)) && named.Copy == Copy.Whole && named.Epoch >= confirmed;
        return mayResume && resumes && Has(Rules.ChooseByRecord) ? newest.Primary : best;
    }

    // Orders the copies by epoch, then by offset, and then by name. Without records, only the keys can be counted, and writes delete them.
    private int Rank(int i)
    {
        ref var node = ref Nodes[i];
        var offset = BitOperations.PopCount(node.IsEligible ? node.Data : node.Record.Offset);
        var keys = node.Data == 0 ? 0 : 8 - BitOperations.PopCount(node.Data);
        var epoch = node.Record.Epoch - (Has(Rules.RankByConfirmedEpoch) ? node.Record.Epoch % EpochStep : 0);
        return ((Has(Rules.ChooseByRecord) ? (epoch * 8) + offset : keys) * Count) - i;
    }

    private bool IsLinked(int i, int source) => Nodes[i].HasOffset && (Nodes[i].Data & ~Nodes[source].Data) == 0;

    private void Replicate(int i, int source)
    {
        ref var node = ref Nodes[i];
        ref var primary = ref Nodes[source];
        if (!IsLinked(i, source))
        {
            Step("{0} copies all data from {1}, and starts to rewrite its AOF.", i, source);
            CopyAll(i, primary.Data);

            // The replica inherits the loss that was excused when its primary was promoted.
            Next[i].Received &= (byte)(primary.Received | ~primary.Excused);
            Next[i].Excused |= (byte)(primary.Excused & ~primary.Received);
            return;
        }

        if (node.Data != primary.Data)
        {
            Step("{0} receives the writes of {1}.", i, source).Data = primary.Data;
        }

        if (node.Progress != Progress.Idle || node.IsStopping || (node.IsRewriting && Has(Rules.SaveDataFirst)))
        {
            return;
        }

        var hasCaughtUp = (primary.Record.Offset & ~node.Data) == 0 || !Has(Rules.CatchUpFirst);
        if (!primary.HasClaimed && node.Record.Primary != source && node.IsEligible && Has(Rules.NameSuccessor))
        {
            Step("{0} records that {1} is the new primary.", i, source).Record.Offset = node.Data;
            NameSuccessor(i, source);
        }
        else if (primary.HasClaimed && hasCaughtUp && (!node.IsEligible || node.Record.Epoch != primary.Record.Epoch))
        {
            Step("{0} adopts the epoch of {1}, and becomes eligible.", i, source).IsEligible = true;
            Next[i].Record = primary.Record with { Offset = node.Data };
            Next[i].HasIntent = false;
        }
    }

    protected void CopyAll(int i, byte data)
    {
        ref var node = ref Next[i];
        node.Data = data;
        node.HasOffset = node.IsRewriting = true;
        node.IsEligible &= !Has(Rules.ProveThenOpen);
        node.IsPromotable &= !Has(Rules.ProveThenOpen);
    }

    private void BeginStop(int i)
    {
        ref var node = ref Operation("{0} is asked to stop.", i);
        node.IsStopping = true;
        if (!node.IsPrimary)
        {
            node.IsPromotable &= !Has(Rules.CloseBeforeStopping);
            node.Progress = Has(Rules.CloseBeforeStopping) ? Progress.Idle : Progress.Leaving;
        }
    }

    private void SaveOffsetAndExit(int i)
    {
        Next[i].Record.Offset = Nodes[i].IsEligible ? Nodes[i].Data : Nodes[i].Record.Offset;
        Exit(i);
    }
}
