using System.Runtime.InteropServices;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>Preserves the order of pending writes to the same key across waits and retries. This class is thread-safe.</summary>
/// <remarks>
/// Writes are pipelined as long as they go to the same node. After a failure, the oldest write is retried alone and the others wait for its
/// reply. Only pending writes use memory.
/// </remarks>
internal sealed class WriteOrder
{
    private static readonly Comparer<Place> OldestFirst = Comparer<Place>.Create((left, right) => left.Number.CompareTo(right.Number));

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, Line> _lines = [];

    /// <summary>
    /// Starts an attempt if the write is next in order and a node is available. Otherwise, queues the write ahead of later writes to the
    /// key and returns false.
    /// </summary>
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

    /// <summary>Records that a write was passed to the node's connection, which allows the next write to proceed.</summary>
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

    /// <summary>Records a failed attempt and queues the write for a retry.</summary>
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

    /// <summary>Removes a completed write from its key's queue, whether it succeeded or failed.</summary>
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

    /// <summary>Represents the position of a write among the pending writes to the same key.</summary>
    internal sealed class Place(uint keyHash)
    {
        public uint KeyHash => keyHash;

        public Line? Line { get; set; }

        public long Number { get; set; }

        /// <summary>
        /// Gets or sets the sequence number of the last write that another thread started while this write was being sent. Such concurrent
        /// writes have no defined order.
        /// </summary>
        public long LastConcurrent { get; set; }

        /// <summary>Gets or sets the signal that wakes a waiting write when it may be able to proceed.</summary>
        public TaskCompletionSource? Turn { get; set; }

        public bool IsInFlight { get; set; }

        public bool HasWaited { get; set; }

        public bool WasSentBehindAnother { get; set; }

        /// <summary>Gets a value indicating whether this was the only write to the key in flight.</summary>
        public bool WasAlone => !WasSentBehindAnother && Line!.LastSent == Number;

        /// <summary>
        /// Gets a value indicating whether a later write has been acknowledged, in which case retrying this write would overwrite it.
        /// </summary>
        public bool IsOvertaken => HasWaited && Line!.LastAcknowledged > LastConcurrent;
    }

    /// <summary>Tracks the pending writes to one key.</summary>
    internal sealed class Line
    {
        public int Writes { get; set; }

        public int InFlight { get; set; }

        /// <summary>Gets or sets the node that the in-flight writes were sent to.</summary>
        public NodeConnection? Node { get; set; }

        public SortedSet<Place>? Waiting { get; set; }

        public bool HasFailed { get; set; }

        public long LastNumber { get; set; }

        public long LastSent { get; set; }

        public long LastAcknowledged { get; set; }
    }
}
