using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>Executes a command and writes the reply.</summary>
internal delegate void CommandMethod(CommandContext context);

/// <summary>Whether a request is certain to change nothing; <paramref name="isQueued"/> says that it runs later, at EXEC.</summary>
internal delegate bool ReadOnlyCheck(in RespRequest request, bool isQueued);

/// <summary>A row of the command table: all that dispatch, COMMAND and the documentation know of a command.</summary>
/// <param name="Name">In lower case, as COMMAND answers it.</param>
/// <param name="Arity">The number of strings in a request, the name included; at least so many when negative.</param>
/// <param name="Flags">The flags: what the command does and where it may run.</param>
/// <param name="Keys">The positions of its keys in a request.</param>
/// <param name="Method">Executes the command.</param>
internal sealed record Command(string Name, int Arity, CommandFlags Flags, KeySpecification Keys, CommandMethod Method)
{
    /// <summary>A short description of the command.</summary>
    public required string Summary { get; init; }

    /// <summary>The version of Redis that had it first.</summary>
    public required string Since { get; init; }

    /// <summary>The time complexity of the command.</summary>
    public required string Complexity { get; init; }

    /// <summary>The command's arguments in the notation of <see cref="ArgumentSyntax"/>; empty for none.</summary>
    public string Arguments { get; init; } = "";

    /// <summary>The tips for proxies and clients of a cluster, as COMMAND answers them.</summary>
    public IReadOnlyList<string> Tips { get; init; } = [];

    /// <summary>The chapter that it belongs to; where a row does not say, that of its family.</summary>
    public CommandGroup? Group { get; init; }

    /// <summary>The categories of its subject, where they are not those of its group.</summary>
    public AclCategories? Categories { get; init; }

    /// <summary>The deliberate difference from the command of Redis, and the reason; a sentence for the documentation.</summary>
    public string? Difference { get; init; }

    /// <summary>The commands that its second string names; their own names are <c>client|list</c> and the like.</summary>
    public IReadOnlyList<Command> Subcommands { get; init; } = [];

    /// <summary>The position of the command that this one executes, as RAFT.ONCE does; 0 for none.</summary>
    public int InnerAt { get; init; }

    /// <summary>Recognizes the reads among the requests of a command that may write, such as EVAL; null for other commands.</summary>
    public ReadOnlyCheck? OnlyReads { get; init; }

    /// <summary>The row for the requests that <see cref="OnlyReads"/> recognizes. It shares the statistics of this row.</summary>
    private Command? AsRead { get; init; }

    /// <summary>The statistics of the calls so far.</summary>
    public CommandStatistics Statistics { get; private init; } = new();

    /// <summary>Whether it reads or changes data, or has effects beyond this server as PUBLISH has.</summary>
    public bool UsesData => (Flags & (CommandFlags.ReadOnly | CommandFlags.Write | CommandFlags.MayReplicate)) != CommandFlags.None;

    /// <summary>Whether the command changes data.</summary>
    public bool IsWrite => Flags.Has(CommandFlags.Write);

    /// <summary>All categories that ACL rules find it in.</summary>
    public AclCategories AllCategories =>
        (Categories ?? Group?.Categories ?? AclCategories.None)
        | (IsWrite ? AclCategories.Write : AclCategories.None)
        | (Flags.Has(CommandFlags.ReadOnly) && Group?.Categories != AclCategories.Scripting ? AclCategories.Read : AclCategories.None)
        | (Flags.Has(CommandFlags.Admin) ? AclCategories.Admin | AclCategories.Dangerous : AclCategories.None)
        | (Flags.Has(CommandFlags.PubSub) ? AclCategories.PubSub : AclCategories.None)
        | (Flags.Has(CommandFlags.Blocking) ? AclCategories.Blocking : AclCategories.None)
        | (Flags.Has(CommandFlags.Fast) ? AclCategories.Fast : AclCategories.Slow);

    /// <summary>Whether it is refused while writes cannot be persisted. PING is too, so that monitoring notices.</summary>
    public bool TellsWriteProblem { get; } = Flags.Has(CommandFlags.Write) || Name == "ping";

    /// <summary>Whether the arity allows a number of strings.</summary>
    public bool Accepts(int count) => Arity >= 0 ? count == Arity : count >= -Arity;

    /// <summary>The same row as one of a server's own table: complete, and with nothing counted yet.</summary>
    public Command In(CommandGroup group)
    {
        var row = this with
        {
            Group = Group ?? group,
            Keys = Keys.WithUsual(IsWrite ? KeyUse.ReadWrite | KeyUse.Update : KeyUse.ReadOnly | KeyUse.Access),
            Subcommands = [.. Subcommands.Select(subcommand => subcommand.In(Group ?? group))],
            Statistics = new CommandStatistics(),
        };
        var readFlags = (Flags & ~CommandFlags.MayReplicate) | CommandFlags.ReadOnly;
        return OnlyReads is null ? row : row with { AsRead = row with { Flags = readFlags } };
    }

    /// <summary>The row with the flags of one request: a script that declares <c>no-writes</c> is a read.</summary>
    public Command For(in RespRequest request, bool isQueued) =>
        AsRead is not null && Accepts(request.Count) && OnlyReads!(request, isQueued) ? AsRead : this;

    /// <summary>The subcommand of a name in any case, or null.</summary>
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
