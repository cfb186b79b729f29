namespace RaftNode.Server.Features.Scripts;

/// <summary>The settings for running scripts.</summary>
internal sealed class ScriptSettings
{
    /// <summary>
    /// Gets or sets the maximum run time of a script in milliseconds (<c>busy-reply-threshold</c>), or 0 for no limit. A running script
    /// blocks all other clients.
    /// </summary>
    public long TimeoutMilliseconds { get; set; } = 5000;

    /// <summary>
    /// Gets or sets whether scripts may call commands flagged <c>noscript</c>. Tests enable this with DEBUG SET-DISABLE-DENY-SCRIPTS.
    /// </summary>
    public bool AllowsAllCommands { get; set; }
}
