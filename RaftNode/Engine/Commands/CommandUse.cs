namespace RaftNode.Commands;

/// <summary>Classifies commands by their flags.</summary>
internal static class CommandUse
{
    /// <summary>The flags of commands that read data, modify data, or may be replicated (like PUBLISH).</summary>
    public const CommandFlags DataFlags = CommandFlags.ReadOnly | CommandFlags.Write | CommandFlags.MayReplicate;

    /// <summary>Returns whether the flags describe a write command or a command that may be replicated, such as PUBLISH.</summary>
    public static bool MayChangeData(CommandFlags flags) => (flags & (CommandFlags.Write | CommandFlags.MayReplicate)) != CommandFlags.None;
}
