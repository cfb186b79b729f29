namespace RaftNode.Server.Sessions;

/// <summary>Holds a client's WATCH state. A Raft node marks the watch as broken if it can no longer track changes to the keys.</summary>
internal sealed class KeyWatch
{
    private Action? _forgetKeys;

    /// <summary>Gets a value indicating whether the client is watching keys on this server.</summary>
    public bool IsActive => _forgetKeys is not null;

    /// <summary>
    /// Gets or sets a value indicating whether a watched key might have changed, in which case EXEC aborts the transaction.
    /// </summary>
    public bool IsBroken { get; set; }

    public void Begin(Action forgetKeys) => _forgetKeys = forgetKeys;

    public void End()
    {
        _forgetKeys?.Invoke();
        _forgetKeys = null;
        IsBroken = false;
    }
}
