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
    private static readonly Comparer<Ticket> OldestFirst = Comparer<Ticket>.Create((left, right) => left.Number.CompareTo(right.Number));

    private readonly Lock _lock = new();
    private readonly Dictionary<uint, KeyQueue> _queues = [];

    /// <summary>
    /// Starts an attempt if the write is next in order and a node is available. Otherwise, queues the write ahead of later writes to the
    /// key and returns false.
    /// </summary>
    public bool TryBegin(Ticket ticket, NodeConnection? node)
    {
        lock (_lock)
        {
            var queue = ticket.KeyQueue ?? Enter(ticket);
            var isOldest = queue.Waiting?.Min is not { } oldest || oldest.Number >= ticket.Number;
            if (node is null || !isOldest || (queue.InFlight > 0 && (queue.HasFailed || queue.Node != node)))
            {
                queue.HasFailed |= node is null;
                Hold(ticket, queue);
                ticket.Turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
                return false;
            }

            ticket.IsInFlight = true;
            ticket.WasSentBehindAnother = queue.InFlight++ > 0;
            queue.Node = node;
            queue.LastSent = Math.Max(queue.LastSent, ticket.Number);
            return true;
        }
    }

    /// <summary>Records that a write was passed to the node's connection, which allows the next write to proceed.</summary>
    public void MarkSent(Ticket ticket)
    {
        if (!ticket.HasWaited)
        {
            ticket.LastConcurrent = ticket.KeyQueue!.LastNumber;
            return;
        }

        lock (_lock)
        {
            ticket.KeyQueue!.Waiting!.Remove(ticket);
            WakeOldest(ticket.KeyQueue);
        }
    }

    /// <summary>Records a failed attempt and queues the write for a retry.</summary>
    public void MarkFailed(Ticket ticket)
    {
        lock (_lock)
        {
            var queue = ticket.KeyQueue!;
            ticket.IsInFlight = false;
            queue.InFlight--;
            queue.HasFailed = true;
            Hold(ticket, queue);
            WakeOldest(queue);
        }
    }

    /// <summary>Removes a completed write from its key's queue, whether it succeeded or failed.</summary>
    public void Leave(Ticket ticket, bool isAcknowledged)
    {
        if (ticket.KeyQueue is not { } queue)
        {
            return;
        }

        lock (_lock)
        {
            if (--queue.Writes == 0)
            {
                _queues.Remove(ticket.KeyHash);
                return;
            }

            if (ticket.IsInFlight && --queue.InFlight == 0)
            {
                queue.HasFailed = false;
            }

            queue.LastAcknowledged = Math.Max(queue.LastAcknowledged, isAcknowledged ? ticket.Number : 0);
            queue.Waiting?.Remove(ticket);
            WakeOldest(queue);
        }
    }

    private KeyQueue Enter(Ticket ticket)
    {
        var queue = ticket.KeyQueue = CollectionsMarshal.GetValueRefOrAddDefault(_queues, ticket.KeyHash, out _) ??= new KeyQueue();
        queue.Writes++;
        ticket.Number = ticket.LastConcurrent = ++queue.LastNumber;
        return queue;
    }

    private static void Hold(Ticket ticket, KeyQueue queue)
    {
        ticket.HasWaited = true;
        (queue.Waiting ??= new(OldestFirst)).Add(ticket);
    }

    private static void WakeOldest(KeyQueue queue) => queue.Waiting?.Min?.Turn?.TrySetResult();

    /// <summary>Represents the position of a write among the pending writes to the same key.</summary>
    internal sealed class Ticket(uint keyHash)
    {
        public uint KeyHash => keyHash;

        public KeyQueue? KeyQueue { get; set; }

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
        public bool WasAlone => !WasSentBehindAnother && KeyQueue!.LastSent == Number;

        /// <summary>
        /// Gets a value indicating whether a later write has been acknowledged, in which case retrying this write would overwrite it.
        /// </summary>
        public bool IsSuperseded => HasWaited && KeyQueue!.LastAcknowledged > LastConcurrent;
    }

    /// <summary>Tracks the pending writes to one key.</summary>
    internal sealed class KeyQueue
    {
        public int Writes { get; set; }

        public int InFlight { get; set; }

        /// <summary>Gets or sets the node that the in-flight writes were sent to.</summary>
        public NodeConnection? Node { get; set; }

        public SortedSet<Ticket>? Waiting { get; set; }

        public bool HasFailed { get; set; }

        public long LastNumber { get; set; }

        public long LastSent { get; set; }

        public long LastAcknowledged { get; set; }
    }
}
