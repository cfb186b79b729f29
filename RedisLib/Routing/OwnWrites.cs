using RedisLib.Slots;

namespace RedisLib.Routing;

/// <summary>
/// Remembers the round in which a connection last wrote each key, so that it reads the key from no replica that lacks this round.
/// <see cref="ReplicaProgress"/> ends the rounds. Safe for concurrent use.
/// </summary>
internal sealed class OwnWrites
{
    /// <summary>
    /// Keys share cells by their hashes, which bounds the memory at 128 KB. A shared cell only sends a read to the master without need:
    /// about one in ten at 10,000 written keys a second.
    /// </summary>
    private const uint Cells = 16 * 1024;

    private readonly long[] _roundOfKey = new long[Cells];
    private long _roundOfAllKeys;
    private long _lastWritten;
    private long _round = 1;

    /// <summary>The last round with a write; 0 before the first.</summary>
    public long LastWritten => Volatile.Read(ref _lastWritten);

    /// <summary>Ends the present round and returns it. The masters have executed all its acknowledged writes.</summary>
    public long EndRound() => Interlocked.Increment(ref _round) - 1;

    /// <summary>Notes the keys that a call may have written. Called after the reply, and before the caller has it.</summary>
    public void Note(Call call)
    {
        foreach (var command in call.Writes)
        {
            Note(command);
        }
    }

    /// <summary>Whether a command may change any key, though it names none.</summary>
    public static bool MayChangeAllKeys(RedisCommand command) =>
        (command.Name is "FLUSHALL" or "FLUSHDB" or "SWAPDB" || ReplyVerdicts.IsScript(command.Name))
        && !CommandKeys.Of(command).MoveNext();

    /// <summary>Whether a key of a read may have been written after a round.</summary>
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

    /// <summary>A plain write would let a caller that was held up put an earlier round over a later one.</summary>
    private static void Raise(ref long cell, long round)
    {
        while (Volatile.Read(ref cell) is var seen && seen < round)
        {
            Interlocked.CompareExchange(ref cell, round, seen);
        }
    }
}
