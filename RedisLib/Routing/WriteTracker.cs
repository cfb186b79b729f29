using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>
/// Provides read-your-writes consistency by recording the epoch in which this connection last wrote each key, so that reads can skip
/// replicas that haven't replicated that epoch. <see cref="ReplicaProgress"/> advances the epoch. This class is thread-safe.
/// </summary>
internal sealed class WriteTracker
{
    /// <summary>
    /// The number of hash buckets, which limits the table to 128 KB. A collision only causes an unnecessary read from the master, which
    /// affects about one read in ten when 10,000 keys are written per second.
    /// </summary>
    private const uint BucketCount = 16 * 1024;

    private readonly long[] _keyEpochs = new long[BucketCount];
    private long _allKeysEpoch;
    private long _lastWritten;
    private long _epoch = 1;

    /// <summary>Gets the latest epoch that contains a write, or 0 if nothing has been written.</summary>
    public long LastWritten => Volatile.Read(ref _lastWritten);

    /// <summary>
    /// Starts a new epoch and returns the number of the epoch that just ended. The masters have applied all acknowledged writes in that
    /// epoch.
    /// </summary>
    public long EndEpoch() => Interlocked.Increment(ref _epoch) - 1;

    /// <summary>
    /// Records the keys that a call may have written. Call this method after the reply arrives and before returning it to the caller.
    /// </summary>
    public void Record(Call call)
    {
        foreach (var command in call.Writes)
        {
            Record(command);
        }
    }

    /// <summary>Returns whether a command has no key arguments but can modify any key, such as FLUSHALL or a script without keys.</summary>
    public static bool MayChangeAllKeys(RedisCommand command) =>
        (command.Name is "FLUSHALL" or "FLUSHDB" or "SWAPDB" || ReplyVerdicts.IsScript(command.Name))
        && !CommandKeys.GetKeys(command).MoveNext();

    /// <summary>Returns whether any key in the read command may have been written after the specified epoch.</summary>
    public bool HasWrittenAfter(long epoch, RedisCommand read)
    {
        if (epoch >= LastWritten)
        {
            return false;
        }

        foreach (var key in CommandKeys.GetKeys(read))
        {
            if (epoch < Volatile.Read(ref GetBucket(key)))
            {
                return true;
            }
        }

        return epoch < Volatile.Read(ref _allKeysEpoch);
    }

    private void Record(RedisCommand command)
    {
        var epoch = Volatile.Read(ref _epoch);
        foreach (var key in CommandKeys.GetKeys(command))
        {
            Raise(ref GetBucket(key), epoch);
        }

        if (MayChangeAllKeys(command))
        {
            Raise(ref _allKeysEpoch, epoch);
        }

        Raise(ref _lastWritten, epoch);
    }

    private ref long GetBucket(ReadOnlySpan<byte> key) => ref _keyEpochs[KeyHash.Compute(key) % BucketCount];

    /// <summary>
    /// Atomically raises the stored epoch to at least the specified value, so that a delayed thread can't overwrite a newer epoch.
    /// </summary>
    private static void Raise(ref long bucket, long epoch)
    {
        while (Volatile.Read(ref bucket) is var seen && seen < epoch)
        {
            Interlocked.CompareExchange(ref bucket, epoch, seen);
        }
    }
}
