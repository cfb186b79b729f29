namespace RaftNode.Server.Features.Scripts;

/// <summary>The settings for running scripts.</summary>
internal sealed class ScriptSettings
{
    /// <summary>
    /// The time that a script may run, in milliseconds (<c>busy-reply-threshold</c>); 0 for no limit. All other clients wait meanwhile.
    /// </summary>
    public long LongestMilliseconds { get; set; } = 5000;

    /// <summary>Whether scripts may call commands that are not for them, for tests (DEBUG SET-DISABLE-DENY-SCRIPTS).</summary>
    public bool AllowsAllCommands { get; set; }
}
