namespace RaftNode.Server.Memory;

/// <summary>
/// Lowers the data limit when resident memory approaches the container's limit even though the data is within its own limit.
/// </summary>
/// <remarks>
/// This happens when freed memory is too fragmented for new values. Only further growth lowers the limit, because evicting scattered keys
/// frees few whole pages, and a process that has stopped growing is safe.
/// </remarks>
/// <param name="systemBytes">The memory limit of the container or machine.</param>
internal sealed class FragmentationReserve(long systemBytes)
{
    /// <summary>
    /// The number of bytes by which the limit is lowered for each byte of resident memory growth. It is greater than 1 because not all
    /// freed memory can be reused.
    /// </summary>
    private const int BytesPerGrowth = 8;

    /// <summary>
    /// Controls how fast the limit recovers. Each tick raises the limit by the free space below the threshold, divided by this value.
    /// </summary>
    private const int RecoveryDivisor = 16;

    /// <summary>The resident size above which the data limit is lowered.</summary>
    /// <remarks>A small margin is enough, because resident memory includes mapped files that the kernel can reclaim.</remarks>
    private readonly long _thresholdBytes = systemBytes - (systemBytes / 16);

    private long _peakBytes;

    /// <summary>
    /// Gets the limit on used memory, or <see cref="long.MaxValue"/> if resident memory has never exceeded the threshold.
    /// </summary>
    public long Limit { get; private set; } = long.MaxValue;

    /// <summary>Gets a value indicating whether resident memory was close to the container's limit at the last update.</summary>
    public bool IsNearLimit => _peakBytes > 0;

    /// <summary>Adjusts <see cref="Limit"/>. Call it once per tick.</summary>
    /// <returns>Whether the limit was lowered.</returns>
    public bool Update(long residentBytes, long usedBytes)
    {
        var growth = residentBytes - Math.Max(_peakBytes, _thresholdBytes);
        _peakBytes = residentBytes < _thresholdBytes ? 0 : Math.Max(_peakBytes, residentBytes);
        if (growth > 0)
        {
            // Lower the limit by at most a quarter per tick, so that one huge request can't evict all keys.
            var from = Math.Min(Limit, usedBytes);
            Limit = from - Math.Min(from / 4, growth * BytesPerGrowth);
        }
        else if (Limit < systemBytes)
        {
            Limit += Math.Max(0, _thresholdBytes - residentBytes) / RecoveryDivisor;
        }

        return growth > 0;
    }
}
