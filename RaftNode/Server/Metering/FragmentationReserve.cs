namespace RaftNode.Server.Metering;

/// <summary>Lowers the data limit when resident memory nears the container's limit although the data is within its own.</summary>
/// <remarks>
/// That happens when freed memory is too fragmented for new values. Only further growth lowers the limit, because evicting scattered keys
/// frees few whole pages, and a process that has stopped growing is safe.
/// </remarks>
/// <param name="systemBytes">The memory limit of the container or machine.</param>
internal sealed class FragmentationReserve(long systemBytes)
{
    /// <summary>The bytes of data to give up for each byte of growth. Only part of the freed memory can be reused.</summary>
    private const int BytesPerGrowth = 8;

    /// <summary>While there is room, the limit rises by this fraction of the room in each tick.</summary>
    private const int RecoveryDivisor = 16;

    /// <summary>Resident memory includes the runtime's files, which the kernel can drop, so the margin can be small.</summary>
    private readonly long _thresholdBytes = systemBytes - (systemBytes / 16);

    private long _peakBytes;

    /// <summary>The limit of used memory, or <see cref="long.MaxValue"/> if resident memory has never been too high.</summary>
    public long Limit { get; private set; } = long.MaxValue;

    /// <summary>Whether resident memory was close to the container's limit at the last update.</summary>
    public bool IsNearLimit => _peakBytes > 0;

    /// <summary>Adjusts <see cref="Limit"/>. Call it once per tick.</summary>
    /// <returns>Whether the limit was lowered.</returns>
    public bool Update(long residentBytes, long usedBytes)
    {
        var growth = residentBytes - Math.Max(_peakBytes, _thresholdBytes);
        _peakBytes = residentBytes < _thresholdBytes ? 0 : Math.Max(_peakBytes, residentBytes);
        if (growth > 0)
        {
            // One outlier, such as a huge request, must not empty the server.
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
