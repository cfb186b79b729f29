using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>
/// Provides read-your-writes consistency by recording the epoch in which this connection last wrote each key, so that reads can skip
/// replicas that haven't replicated that epoch. <see cref="ReplicaProgress"/> advances the epoch. This class is thread-safe.
/// </summary>
internal sealed class OwnWrites
{
    /// <summary>
    /// The number of hash buckets, which limits the table to 128 KB. A collision only causes an unnecessary read from the master, which
    /// affects about one read in ten when 10,000 keys are written per second.
    /// </summary>
    private const uint Cells = 16 * 1024;

    private readonly long[] _roundOfKey = new long[Cells];
    private long _roundOfAllKeys;
    private long _lastWritten;
    private long _round = 1;

    /// <summary>Gets the latest epoch that contains a write, or 0 if nothing has been written.</summary>
    public long LastWritten => Volatile.Read(ref _lastWritten);

    /// <summary>
    /// Starts a new epoch and returns the number of the epoch that just ended. The masters have applied all acknowledged writes in that
    /// epoch.
    /// </summary>
    public long EndRound() => Interlocked.Increment(ref _round) - 1;

    /// <summary>
    /// Records the keys that a call may have written. Call this method after the reply arrives and before returning it to the caller.
    /// </summary>
    public void Note(Call call)
    {
        foreach (var command in call.Writes)
        {
            Note(command);
        }
    }

    /// <summary>Returns whether a command has no key arguments but can modify any key, such as FLUSHALL or a script without keys.</summary>
    public static bool MayChangeAllKeys(RedisCommand command) =>
        (command.Name is "FLUSHALL" or "FLUSHDB" or "SWAPDB" || ReplyVerdicts.IsScript(command.Name))
        && !CommandKeys.Of(command).MoveNext();

    /// <summary>Returns whether any key in the read command may have been written after the specified epoch.</summary>
    public bool HasWrittenAfter(long round, RedisCommand read)
    {
        if (round >= LastWritten)
        {
            return false;
        }

        foreach (var key in CommandKeys.Of(read))
        {
            if (round < Volatile.Read(ref CellOf(key)))
            {
                return true;
            }
        }

        return round < Volatile.Read(ref _roundOfAllKeys);
    }

    private void Note(RedisCommand command)
    {
        var round = Volatile.Read(ref _round);
        foreach (var key in CommandKeys.Of(command))
        {
            Raise(ref CellOf(key), round);
        }

        if (MayChangeAllKeys(command))
        {
            Raise(ref _roundOfAllKeys, round);
        }

        Raise(ref _lastWritten, round);
    }

    private ref long CellOf(ReadOnlySpan<byte> key) => ref _roundOfKey[KeyHash.Of(key) % Cells];

    /// <summary>
    /// Atomically raises the stored epoch to at least the specified value, so that a delayed thread can't overwrite a newer epoch.
    /// </summary>
    private static void Raise(ref long cell, long round)
    {
        while (Volatile.Read(ref cell) is var seen && seen < round)
        {
            Interlocked.CompareExchange(ref cell, round, seen);
        }
    }
}
