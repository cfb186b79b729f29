using System.Runtime.InteropServices;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>
/// Keeps the unfinished writes of a key in order across waits and retries. They are pipelined while one node takes them all. After a
/// failure the oldest goes alone, and the others follow its reply. Memory is held only for unfinished writes. Safe for concurrent use.
/// </summary>
internal sealed class WriteOrder
{
    private static readonly Comparer<Place> OldestFirst = Comparer<Place>.Create((left, right) => left.Number.CompareTo(right.Number));

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, Line> _lines = [];

    /// <summary>Begins an attempt if it is the write's turn. Otherwise, or without a node, the write holds up later ones.</summary>
    public bool TryBegin(Place place, NodeConnection? node)
    {
        lock (_lock)
        {
            var line = place.Line ?? Enter(place);
            var isOldest = line.Waiting?.Min is not { } oldest || oldest.Number >= place.Number;
            if (node is null || !isOldest || (line.InFlight > 0 && (line.HasFailed || line.Node != node)))
            {
                line.HasFailed |= node is null;
                Hold(place, line);
                place.Turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
                return false;
            }

            place.IsInFlight = true;
            place.WasSentBehindAnother = line.InFlight++ > 0;
            line.Node = node;
            line.LastSent = Math.Max(line.LastSent, place.Number);
            return true;
        }
    }

    /// <summary>Lets the next write follow one that has been handed to its node's connection.</summary>
    public void NoteSent(Place place)
    {
        if (!place.HasWaited)
        {
            place.LastConcurrent = place.Line!.LastNumber;
            return;
        }

        lock (_lock)
        {
            place.Line!.Waiting!.Remove(place);
            WakeOldest(place.Line);
        }
    }

    /// <summary>Ends an attempt of a write that may be sent again.</summary>
    public void NoteFailed(Place place)
    {
        lock (_lock)
        {
            var line = place.Line!;
            place.IsInFlight = false;
            line.InFlight--;
            line.HasFailed = true;
            Hold(place, line);
            WakeOldest(line);
        }
    }

    /// <summary>Ends a write, whatever its outcome.</summary>
    public void Leave(Place place, bool isAcknowledged)
    {
        if (place.Line is not { } line)
        {
            return;
        }

        lock (_lock)
        {
            if (--line.Writes == 0)
            {
                _lines.Remove(place.KeyHash);
                return;
            }

            if (place.IsInFlight && --line.InFlight == 0)
            {
                line.HasFailed = false;
            }

            line.LastAcknowledged = Math.Max(line.LastAcknowledged, isAcknowledged ? place.Number : 0);
            line.Waiting?.Remove(place);
            WakeOldest(line);
        }
    }

    private Line Enter(Place place)
    {
        var line = place.Line = CollectionsMarshal.GetValueRefOrAddDefault(_lines, place.KeyHash, out _) ??= new Line();
        line.Writes++;
        place.Number = place.LastConcurrent = ++line.LastNumber;
        return line;
    }

    private static void Hold(Place place, Line line)
    {
        place.HasWaited = true;
        (line.Waiting ??= new(OldestFirst)).Add(place);
    }

    private static void WakeOldest(Line line) => line.Waiting?.Min?.Turn?.TrySetResult();

    /// <summary>The place of one write among those of its key.</summary>
    internal sealed class Place(uint keyHash)
    {
        public uint KeyHash => keyHash;

        public Line? Line { get; set; }

        public long Number { get; set; }

        /// <summary>The last write that another thread began while this one was being sent. The two have no order.</summary>
        public long LastConcurrent { get; set; }

        /// <summary>Completes when the turn of a write that could not begin may have come.</summary>
        public TaskCompletionSource? Turn { get; set; }

        public bool IsInFlight { get; set; }

        public bool HasWaited { get; set; }

        public bool WasSentBehindAnother { get; set; }

        /// <summary>Whether no other write of the key was in flight together with this one.</summary>
        public bool WasAlone => !WasSentBehindAnother && Line!.LastSent == Number;

        /// <summary>Whether a later write is acknowledged, which a retry of this one would undo.</summary>
        public bool IsOvertaken => HasWaited && Line!.LastAcknowledged > LastConcurrent;
    }

    /// <summary>The unfinished writes of one key.</summary>
    internal sealed class Line
    {
        public int Writes { get; set; }

        public int InFlight { get; set; }

        /// <summary>The node of the writes in flight.</summary>
        public NodeConnection? Node { get; set; }

        public SortedSet<Place>? Waiting { get; set; }

        public bool HasFailed { get; set; }

        public long LastNumber { get; set; }

        public long LastSent { get; set; }

        public long LastAcknowledged { get; set; }
    }
}
