namespace RaftNode.Server.Sessions;

/// <summary>The state of a client's WATCH. Transactions keep it, and a group breaks it when it cannot follow the keys any more.</summary>
internal sealed class KeyWatch
{
    private Action? _forgetKeys;

    /// <summary>Whether the client watches keys on this server.</summary>
    public bool IsOn => _forgetKeys is not null;

    /// <summary>Whether a watched key may have changed, so that EXEC runs nothing.</summary>
    public bool IsBroken { get; set; }

    public void Begin(Action forgetKeys) => _forgetKeys = forgetKeys;

    public void End()
    {
        _forgetKeys?.Invoke();
        _forgetKeys = null;
        IsBroken = false;
    }
}
