namespace RaftNode.Commands;

/// <summary>Classifies commands by their flags.</summary>
internal static class CommandUse
{
    /// <summary>The flags of commands that read or change data, or have effects beyond this server as PUBLISH has.</summary>
    public const CommandFlags OfData = CommandFlags.ReadOnly | CommandFlags.Write | CommandFlags.MayReplicate;

    /// <summary>Whether they change data, here or at a listener.</summary>
    public static bool MayChangeData(CommandFlags flags) => (flags & (CommandFlags.Write | CommandFlags.MayReplicate)) != CommandFlags.None;
}
