namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Decides whether a read is stale, given that the writes of overlapping passes can take effect in any order.</summary>
/// <remarks>This class is thread-safe. Its times are sequence numbers.</remarks>
internal sealed class WriteHistory
{
    /// <summary>The number of writes that are kept. At one per second, that outlasts the longest outage.</summary>
    private const int MaxWrites = 1000;

    private readonly Lock _gate = new();
    private readonly List<Write> _writes = [];
    private long _now;

    /// <summary>Records the start of a write.</summary>
    /// <param name="getText">Returns the text that a read of this write contains, or null if that isn't known yet.</param>
    public Write Begin(Func<string?> getText)
    {
        lock (_gate)
        {
            _writes.RemoveRange(0, Math.Max(_writes.Count - MaxWrites + 1, 0));
            _writes.Add(new(++_now) { GetText = getText });
            return _writes[^1];
        }
    }

    public void End(Write write, bool isAcknowledged)
    {
        lock (_gate)
        {
            // Keeping only the text releases the responses of the pass.
            var text = write.GetText();
            (write.GetText, write.Ended, write.Applied) = (() => text, ++_now, isAcknowledged ? _now : null);
        }
    }

    /// <summary>Returns the latest write that's known to have taken effect, or null.</summary>
    public Write? GetLatest()
    {
        lock (_gate)
        {
            return _writes.FindLast(write => write.Applied == write.Ended && write.Applied is not null);
        }
    }

    /// <summary>Determines whether a response is older than a write that was acknowledged before the read began.</summary>
    /// <param name="write">The write.</param>
    /// <param name="contains">Determines whether the response contains a text.</param>
    /// <param name="mayBeAbsent">Whether it's acceptable that the response has no written value at all.</param>
    public bool IsStale(Write write, Func<string?, bool> contains, bool mayBeAbsent)
    {
        lock (_gate)
        {
            if (_writes.FindLast(other => !(other.Applied < write.Started) && contains(other.GetText())) is { } seen)
            {
                // A write that failed can take effect at any later time, but only once.
                seen.Applied ??= seen.Ended is null ? null : ++_now;
                return false;
            }

            var mayBeUnknown = _writes.Exists(other => other != write && !(other.Ended < write.Started) && other.GetText() is null);
            return !(mayBeAbsent || mayBeUnknown) || _writes.Exists(other => contains(other.GetText()));
        }
    }

    /// <summary>Represents the write of one pass.</summary>
    internal sealed class Write(long started)
    {
        public long Started => started;

        public long? Ended { get; set; }

        /// <summary>Gets or sets the time by which the write is known to have taken effect.</summary>
        public long? Applied { get; set; }

        public required Func<string?> GetText { get; set; }
    }
}
