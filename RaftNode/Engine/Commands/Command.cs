using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Executes a command and writes the reply.</summary>
internal delegate void CommandHandler(CommandContext context);

/// <summary>
/// Returns true if the request is guaranteed not to modify data. <paramref name="isQueued"/> is true if the request is queued in a
/// transaction and runs later, at EXEC.
/// </summary>
internal delegate bool ReadOnlyCheck(in RespRequest request, bool isQueued);

/// <summary>A command definition: the metadata and handler used for dispatch, the COMMAND reply, and the generated documentation.</summary>
/// <param name="Name">The lowercase command name, as reported by COMMAND.</param>
/// <param name="Arity">The number of arguments, including the command name. A negative value -N means at least N.</param>
/// <param name="Flags">The flags that describe what the command does and when it can run.</param>
/// <param name="Keys">The positions of the command's keys in a request.</param>
/// <param name="Handler">The handler that executes the command.</param>
internal sealed record Command(string Name, int Arity, CommandFlags Flags, KeySpecification Keys, CommandHandler Handler)
{
    /// <summary>A short description of the command.</summary>
    public required string Summary { get; init; }

    /// <summary>The Redis version that introduced the command.</summary>
    public required string Since { get; init; }

    /// <summary>The time complexity of the command.</summary>
    public required string Complexity { get; init; }

    /// <summary>
    /// The command's arguments in <see cref="ArgumentSyntax"/> notation, or an empty string if the command has no arguments.
    /// </summary>
    public string Arguments { get; init; } = "";

    /// <summary>The command tips that COMMAND reports for proxies and cluster clients.</summary>
    public IReadOnlyList<string> Tips { get; init; } = [];

    /// <summary>
    /// The documentation group of the command. If the definition doesn't set a group, one is assigned when the command is registered.
    /// </summary>
    public CommandGroup? Group { get; init; }

    /// <summary>The base ACL categories of the command, or null to use the categories of its group.</summary>
    public AclCategories? Categories { get; init; }

    /// <summary>
    /// Describes how and why the command intentionally differs from Redis. This text appears in the generated documentation.
    /// </summary>
    public string? Difference { get; init; }

    /// <summary>The subcommands of this command. Their names have the form <c>client|list</c>.</summary>
    public IReadOnlyList<Command> Subcommands { get; init; } = [];

    /// <summary>The argument index of the wrapped command, for wrappers such as RAFT.ONCE. The value is 0 for other commands.</summary>
    public int InnerCommandIndex { get; init; }

    /// <summary>Detects read-only requests for a command that can also write, such as EVAL. Null for other commands.</summary>
    public ReadOnlyCheck? IsReadOnlyRequest { get; init; }

    /// <summary>
    /// The read-only variant of this definition, used when <see cref="IsReadOnlyRequest"/> returns true. Both variants share the same
    /// statistics.
    /// </summary>
    private Command? ReadOnlyVariant { get; init; }

    /// <summary>The call statistics for this command.</summary>
    public CommandStatistics Statistics { get; private init; } = new();

    /// <summary>Whether the command reads data, modifies data, or may be replicated (like PUBLISH).</summary>
    public bool UsesData => (Flags & (CommandFlags.ReadOnly | CommandFlags.Write | CommandFlags.MayReplicate)) != CommandFlags.None;

    /// <summary>Whether the command modifies data.</summary>
    public bool IsWrite => Flags.Has(CommandFlags.Write);

    /// <summary>All ACL categories of the command, including the categories implied by its flags.</summary>
    public AclCategories AllCategories =>
        (Categories ?? Group?.Categories ?? AclCategories.None)
        | (IsWrite ? AclCategories.Write : AclCategories.None)
        | (Flags.Has(CommandFlags.ReadOnly) && Group?.Categories != AclCategories.Scripting ? AclCategories.Read : AclCategories.None)
        | (Flags.Has(CommandFlags.Admin) ? AclCategories.Admin | AclCategories.Dangerous : AclCategories.None)
        | (Flags.Has(CommandFlags.PubSub) ? AclCategories.PubSub : AclCategories.None)
        | (Flags.Has(CommandFlags.Blocking) ? AclCategories.Blocking : AclCategories.None)
        | (Flags.Has(CommandFlags.Fast) ? AclCategories.Fast : AclCategories.Slow);

    /// <summary>
    /// Whether the command is rejected while writes can't be persisted. This includes PING, so that health checks detect the failure.
    /// </summary>
    public bool FailsOnWriteError { get; } = Flags.Has(CommandFlags.Write) || Name == "ping";

    /// <summary>Returns whether the command's arity allows the given number of arguments, including the command name.</summary>
    public bool Accepts(int count) => Arity >= 0 ? count == Arity : count >= -Arity;

    /// <summary>Returns a copy of this definition for a server's command table, with default values filled in and new statistics.</summary>
    public Command WithGroup(CommandGroup group)
    {
        var definition = this with
        {
            Group = Group ?? group,
            Keys = Keys.WithDefaultUse(IsWrite ? KeyUse.ReadWrite | KeyUse.Update : KeyUse.ReadOnly | KeyUse.Access),
            Subcommands = [.. Subcommands.Select(subcommand => subcommand.WithGroup(Group ?? group))],
            Statistics = new CommandStatistics(),
        };
        var readFlags = (Flags & ~CommandFlags.MayReplicate) | CommandFlags.ReadOnly;
        return IsReadOnlyRequest is null ? definition : definition with { ReadOnlyVariant = definition with { Flags = readFlags } };
    }

    /// <summary>
    /// Returns the definition whose flags apply to the request. For example, a script that declares <c>no-writes</c> is treated as
    /// read-only.
    /// </summary>
    public Command ForRequest(in RespRequest request, bool isQueued) =>
        ReadOnlyVariant is not null && Accepts(request.Count) && IsReadOnlyRequest!(request, isQueued) ? ReadOnlyVariant : this;

    /// <summary>Finds a subcommand by name, ignoring case. Returns null if there is no match.</summary>
    public Command? FindSubcommand(ReadOnlySpan<byte> name)
    {
        foreach (var command in Subcommands)
        {
            if (Ascii.EqualsIgnoreCase(name, command.Name.AsSpan(Name.Length + 1)))
            {
                return command;
            }
        }

        return null;
    }
}
