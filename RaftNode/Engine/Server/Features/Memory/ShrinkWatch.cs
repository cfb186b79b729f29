namespace RaftNode.Server.Features.Memory;

/// <summary>Finds the moment to give memory back to the system: the data has shrunk by much, and has not grown again.</summary>
internal sealed class ShrinkWatch
{
    /// <summary>A smaller gain is not worth the pause that it costs.</summary>
    public const long LeastBytes = 32L << 20;

    /// <summary>Five seconds. Data that is replaced within that time reuses its memory, which is cheaper than new pages.</summary>
    public const int Ticks = 50;

    /// <summary>The data has to shrink by a quarter: smaller losses leave few whole pages free.</summary>
    private const int LeastPart = 4;

    private long _peakBytes;
    private int _ticks;

    /// <summary>Takes the size of the data; to be called each tick.</summary>
    /// <returns>The bytes to give back now, or 0.</returns>
    public long Sample(long dataBytes)
    {
        _peakBytes = Math.Max(_peakBytes, dataBytes);
        var freed = _peakBytes - dataBytes;
        _ticks = freed >= Math.Max(LeastBytes, _peakBytes / LeastPart) ? _ticks + 1 : 0;
        if (_ticks < Ticks)
        {
            return 0;
        }

        (_peakBytes, _ticks) = (dataBytes, 0);
        return freed;
    }
}
