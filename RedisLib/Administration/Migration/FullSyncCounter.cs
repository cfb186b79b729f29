namespace RedisLib.Administration.Migration;

/// <summary>Counts the target's full resynchronizations by comparing successive states, and reports why they fail.</summary>
/// <remarks>
/// Only the source has a counter, and it includes other replicas. An increase is therefore counted only if the target was seen to restart
/// its synchronization.
/// </remarks>
internal sealed class FullSyncCounter
{
    private MigrationState? _last;
    private bool _hasStartedOver;
    private bool _hasOverflowed;
    private string? _linkError;

    public int Count { get; private set; }

    /// <summary>
    /// Gets the reason why the source rejects further full resynchronizations from the target, or null if it accepts them.
    /// </summary>
    public string? Rejection => _last?.From.GetRejectionReason(_last.To);

    /// <summary>
    /// Gets the most specific known cause of the synchronization failures. Redis and Valkey report the exact cause only in their logs.
    /// </summary>
    public string Cause => _last switch
    {
        _ when Rejection is { } reason => reason,
        _ when _hasOverflowed =>
            "the source disconnects the target during the transfer. Increase client-output-buffer-limit replica on the source",
        { From.HasFailedToSave: true } => "the source can't write a snapshot. Check its log for the cause, such as a full disk",
        _ when _linkError is not null => _linkError,
        _ => $"the target ({_last?.To.Product}) failed to load or keep the snapshot from the source ({_last?.From.Product}). "
            + "Check the target's log. The usual causes are an unsupported RDB version or data type, or insufficient disk space. "
            + "If the log shows only a lost connection, increase client-output-buffer-limit replica on the source",
    };

    public void Observe(MigrationState state)
    {
        var (from, to) = (state.From, state.To);
        _hasStartedOver |= !to.IsLinkUp && (!to.IsCopying || to.ReceivedBytes == 0 || to.ReceivedBytes < _last?.To.ReceivedBytes);
        _linkError = to.LinkError ?? _linkError;
        if (_last is { From: var before } && before.RunId == from.RunId)
        {
            _hasOverflowed |= from.BufferOverflows > before.BufferOverflows;
            if (from.FullSyncs > before.FullSyncs && _hasStartedOver)
            {
                (Count, _hasStartedOver) = (Count + 1, false);
            }
        }

        _last = state;
    }
}
