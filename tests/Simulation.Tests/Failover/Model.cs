using System.Runtime.InteropServices;

namespace Simulation.Tests.Failover;

/// <summary>
/// The environment and the promise that all topologies share. A transition reads <see cref="Nodes"/> and <see cref="World"/>, calls
/// <see cref="Step"/>, and then changes <see cref="Next"/> and <see cref="NextWorld"/>. Each transition is atomic.
/// </summary>
internal abstract class Model(Rules rules, Bounds bounds)
{
    protected const byte Nobody = byte.MaxValue;
    private const byte InitialData = 1;

    private readonly World[] _worlds = new World[2];
    private char[] _packed = [];
    private Move? _move;

    /// <summary>Receives each successor of the expanded state, and a description of the violation if the successor is unsafe.</summary>
    public Action<char[], Move, string?> Reached { get; set; } = (_, _, _) => { };

    protected int Count { get; } = bounds.Nodes;

    protected Node[] Nodes { get; } = new Node[bounds.Nodes];

    protected Node[] Next { get; } = new Node[bounds.Nodes];

    protected ref World World => ref _worlds[0];

    protected ref World NextWorld => ref _worlds[1];

    protected bool CanOperate => World.Operations < bounds.Operations;

    protected bool CanFail => World.Faults < bounds.Faults;

    public string CreateInitialState()
    {
        var record = new NodeRecord { Offset = InitialData, Copy = Copy.Whole, IsConfirmed = true };
        var node = new Node { Record = record, Process = Process.Up, Data = InitialData, HasOffset = true, IsEligible = true };
        Array.Fill(Next, node);
        Next[0].IsPrimary = Next[0].IsOpen = Next[0].HasClaimed = true;
        Next[0].Source = Nobody;
        NextWorld = new World { Required = InitialData, Unpublished = Nobody, UnclaimedPrimary = Nobody };
        _packed = new char[(Marshal.SizeOf<World>() + MemoryMarshal.AsBytes(Next.AsSpan()).Length + 1) / sizeof(char)];
        Initialize();
        Check();
        return new string(Pack());
    }

    public void Expand(string state)
    {
        var bytes = MemoryMarshal.AsBytes(state.AsSpan());
        var world = MemoryMarshal.AsBytes(_worlds.AsSpan(0, 1));
        bytes[..world.Length].CopyTo(world);
        MemoryMarshal.Cast<byte, Node>(bytes[world.Length..]).CopyTo(Nodes);
        for (var i = 0; i < Count; i++)
        {
            AddEnvironmentSteps(i);
            if (Nodes[i].Process == Process.Up)
            {
                AddNodeSteps(i);
            }
        }

        AddMonitorSteps();
        Flush();
    }

    /// <summary>Whether the expanded state has one writable primary that clients can find, and only eligible replicas.</summary>
    public bool IsRecovered()
    {
        var primaries = 0;
        for (var i = 0; i < Count; i++)
        {
            ref var node = ref Nodes[i];
            if (!IsReachable(i) || node.IsStopping || node.IsIsolated || !(node.IsPrimary ? IsWritable(node) : node.IsEligible))
            {
                return false;
            }

            primaries += node.IsPrimary ? 1 : 0;
        }

        return primaries == 1 && !World.HasNotice && !World.IsSuspected;
    }

    protected static bool IsWritable(Node node) => node.IsPrimary && node.IsOpen && !node.IsPaused;

    protected virtual void Initialize()
    {
    }

    protected abstract void AddNodeSteps(int i);

    protected abstract void AddMonitorSteps();

    protected abstract void Start(int i);

    /// <summary>Updates what the monitors suspect in the next state.</summary>
    protected abstract void Observe();

    /// <summary>Whether the monitors have replaced the primary in the next state, or are about to.</summary>
    protected abstract bool IsBeingReplaced(int i);

    protected bool Has(Rules rule) => (rules & rule) != Rules.None;

    protected bool IsReachable(int i) => i != Nobody && Nodes[i].Process == Process.Up && !Nodes[i].IsCut;

    protected bool CanReach(int i, int j) => i != j && !Nodes[i].IsCut && IsReachable(j);

    /// <summary>Begins a transition, and returns node <paramref name="i"/> of the next state.</summary>
    protected ref Node Step(string text, int i = 0, int other = 0, bool isExternal = false)
    {
        Flush();
        _move = new(text, i, other, isExternal);
        Array.Copy(Nodes, Next, Count);
        _worlds[1] = _worlds[0];
        return ref Next[i];
    }

    protected ref Node Operation(string text, int i = 0)
    {
        ref var node = ref Step(text, i, isExternal: true);
        NextWorld.Operations++;
        return ref node;
    }

    protected ref Node Fault(string text, int i = 0, int other = 0)
    {
        ref var node = ref Step(text, i, other, isExternal: true);
        NextWorld.Faults++;
        return ref node;
    }

    /// <summary>Ends a node's process in the next state.</summary>
    protected virtual void Exit(int i)
    {
        ref var node = ref Next[i];
        node = new Node
        {
            Record = node.Record,
            Disk = node.Disk,
            HasIntent = node.HasIntent,
            Source = Nobody,
            IsCut = node.IsCut,
            Received = node.Received,
            Excused = node.Excused,
        };
    }

    /// <summary>Applies Redis's exception: promoting a node may lose the writes that this primary never replicated to it.</summary>
    protected void ExcuseUnreplicatedWrites(int primary)
    {
        for (var j = 0; j < Count; j++)
        {
            Next[j].Excused |= (byte)(Next[primary].Data & ~Next[j].Received);
        }
    }

    private void AddEnvironmentSteps(int i)
    {
        ref var node = ref Nodes[i];
        if (IsWritable(node) && World.Writes < bounds.Writes)
        {
            var write = (byte)(InitialData << (World.Writes + 1));
            Step("{0} acknowledges a write.", i, isExternal: true).Data |= write;
            NextWorld.Required |= node.IsIsolated && HasRival(i) ? default : write;
            NextWorld.WriteEpoch = node.Record.Epoch;
            NextWorld.Writes++;
        }

        // A loading node replies to no script, so it's the same as a late start. Only a cluster can see that its primary is loading.
        if (node.Process == Process.Down && node.IsPrimary)
        {
            Step("{0} begins to load its data.", i).Process = Process.Loading;
            Next[i].IsAddressReused = false;
        }
        else if (node.Process != Process.Up)
        {
            Step("{0} starts.", i).Process = Process.Up;
            (Next[i].Data, Next[i].IsAddressReused) = (node.Disk, false);
            Start(i);
        }

        if (node.IsRewriting)
        {
            Step("{0} finishes rewriting its AOF.", i).IsRewriting = false;
        }

        if (node.IsCut)
        {
            Step("{0} is reachable again.", i).IsCut = false;
        }

        if (CanFail && node.Process != Process.Loading)
        {
            AddFaults(i);
        }
    }

    private void AddFaults(int i)
    {
        if (Nodes[i].Process == Process.Up)
        {
            if (!Nodes[i].IsCut)
            {
                Fault("{0} is cut off from the other nodes.", i).IsCut = true;
            }

            Crash("{0} is killed.", i, Copy.Whole);
            Crash("{0} loses power, and the writes after its record.", i, Copy.Partial);
        }

        Crash("{0} loses its disk.", i, Copy.None);
    }

    private void Crash(string text, int i, Copy remains)
    {
        ref var node = ref Fault(text, i);
        if (node.IsPrimary && node.IsOpen)
        {
            ExcuseUnreplicatedWrites(i);
        }

        if (remains != Copy.Whole && Has(Rules.ExcuseUnrecordedWrites) && IsLatestPrimary(i))
        {
            NextWorld.IsPrimaryDamaged = true;
        }

        Exit(i);
        if (remains == Copy.None)
        {
            node = new Node { Source = Nobody, IsCut = node.IsCut, Received = node.Received, Excused = node.Excused };
        }
        else if (remains == Copy.Partial && node.Record.Copy != Copy.None)
        {
            node.Disk &= node.Record.Offset;
            node.Record.Copy = Copy.Partial;
        }

        node.Received &= (byte)(node.Disk | InitialData);

        // No protocol can keep a write whose last copy the fault itself destroyed.
        int before = 0, after = 0;
        for (var j = 0; j < Count; j++)
        {
            before |= Nodes[j].Data | Nodes[j].Disk;
            after |= Next[j].Data | Next[j].Disk;
        }

        NextWorld.Required &= (byte)~(before & ~after);
    }

    private bool IsLatestPrimary(int i) =>
        Nodes[i].IsOpen || World.UnclaimedPrimary == i
        || Nodes.MaxBy(node => (node.Record.Epoch, node.Record.IsConfirmed)).Record.Primary == i;

    // Once the primary's own copy is damaged, a write counts as replicated only if a record or an eligible replica can vouch for it.
    private void ExcuseUnrecordedWrites()
    {
        var recorded = 0;
        foreach (ref var node in Next.AsSpan())
        {
            var offset = node.IsEligible ? node.Data : node.Record.Offset;
            recorded |= node.Record.Epoch >= NextWorld.WriteEpoch ? offset : offset & InitialData;
        }

        NextWorld.Required &= (byte)recorded;
    }

    private void Flush()
    {
        if (_move is { } move)
        {
            _move = null;
            var violation = Check();
            Reached(Pack(), move, violation);
        }
    }

    // Completes the next state, and checks that each writable primary has all acknowledged writes that aren't excused.
    private string? Check()
    {
        Observe();
        if (NextWorld.IsPrimaryDamaged)
        {
            ExcuseUnrecordedWrites();
        }

        var next = Next;
        foreach (ref var node in next.AsSpan())
        {
            node.Received |= node.Data;
            node.Disk = node.Process == Process.Up && !node.IsRewriting ? node.Data : node.Disk;
        }

        for (var i = 0; i < next.Length; i++)
        {
            ref var node = ref next[i];
            node.IsIsolated = node.IsPrimary && (node.IsCut || (node.IsIsolated && (HasRival(i) || IsBeingReplaced(i))));
            if (node.IsIsolated && node.IsOpen)
            {
                ExcuseUnreplicatedWrites(i);
            }
        }

        for (var i = 0; i < next.Length; i++)
        {
            ref var node = ref next[i];
            if (node.IsIsolated || !IsWritable(node))
            {
                continue;
            }

            if ((NextWorld.Required & ~node.Data & (node.Received | ~node.Excused)) != 0)
            {
                return $"{Move.Name(i)} is a writable primary without an acknowledged write.";
            }

            // The excuses end here: what this primary lacks is lost, and what it has must survive.
            NextWorld.Required &= node.Data;
            NextWorld.IsPrimaryDamaged = false;
            NextWorld.UnclaimedPrimary = node.HasClaimed ? Nobody : (byte)i;
            for (var j = 0; j < next.Length; j++)
            {
                next[j].Excused = 0;
            }
        }

        return null;
    }

    private bool HasRival(int i)
    {
        for (var j = 0; j < Count; j++)
        {
            if (j != i && (Next[j].IsPrimary || Next[j].Record.Epoch > Next[i].Record.Epoch))
            {
                return true;
            }
        }

        return false;
    }

    private char[] Pack()
    {
        var bytes = MemoryMarshal.AsBytes(_packed.AsSpan());
        var world = MemoryMarshal.AsBytes(_worlds.AsSpan(1, 1));
        world.CopyTo(bytes);
        MemoryMarshal.AsBytes(Next.AsSpan()).CopyTo(bytes[world.Length..]);
        return _packed;
    }
}
