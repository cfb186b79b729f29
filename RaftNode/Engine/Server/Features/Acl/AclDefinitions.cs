using RaftNode.Commands;

namespace RaftNode.Server.Features.Acl;

/// <summary>Provides the command definitions for ACL and its subcommands. See https://redis.io/docs/latest/commands/acl/</summary>
internal sealed class AclDefinitions(AclReadCommands queries, AclWriteCommands changes, bool isRaftEnabled)
{
    private const CommandFlags BaseFlags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;
    private const CommandFlags AdminFlags = BaseFlags | CommandFlags.Admin;
    private const string UsersComplexity = "O(N) where N is the number of users";
    private const string RulesComplexity = "O(N) where N is the number of rules";
    private const string ClientsComplexity = "O(N) where N is the number of clients";

    public Command Container => new("acl", -2, CommandFlags.None, KeySpecification.None, static _ => { })
    {
        Summary = "A container for access control list commands", Since = "6.0.0", Complexity = "Depends on subcommand.",
        Subcommands = [.. Queries, .. Changes],
    };

    private CommandFlags WriteFlags => isRaftEnabled ? AdminFlags | CommandFlags.MayReplicate : AdminFlags;

    private Command[] Queries =>
    [
        DefineOptional(
            "cat", BaseFlags, queries.ListCategories, "List the ACL categories, or the commands in a category", "[categoryname]"),
        Define("dryrun", -4, AdminFlags, queries.DryRun, "Check whether a user can run a command, without running it") with
        {
            Since = "7.0.0", Arguments = "username command [arg...]",
        },
        DefineOptional("genpass", BaseFlags, AclReadCommands.GeneratePassword, "Generate a random password", "[bits:integer]"),
        Define("getuser", 3, AdminFlags, queries.GetUser, "Get the rules of a user", RulesComplexity) with
        {
            Arguments = "username", Difference = "Lists command rules in the order in which they were applied, as Redis 7.2 does.",
        },
        Define("help", 2, CommandFlags.Loading | CommandFlags.Stale, Help, "Show helpful text about the different subcommands"),
        Define("list", 2, AdminFlags, queries.List, "List all users with their rules", UsersComplexity),
        DefineOptional("log", AdminFlags, queries.Log, "List or clear recent ACL denials", "[count:integer | RESET]"),
        Define("users", 2, AdminFlags, queries.ListUsers, "List the names of all users", UsersComplexity),
        Define("whoami", 2, BaseFlags, AclReadCommands.WhoAmI, "Get the username of the current connection"),
    ];

    private Command[] Changes =>
    [
        Define("deluser", -3, WriteFlags, changes.DeleteUsers, "Delete users and disconnect their clients", ClientsComplexity) with
        {
            Arguments = "username...",
        },
        Define("load", 2, WriteFlags, changes.Load, "Reload all users from the ACL file", UsersComplexity),
        Define("save", 2, AdminFlags, changes.Save, "Save all users to the ACL file", UsersComplexity),
        Define("setuser", -3, WriteFlags, changes.SetUser, "Create or modify a user", $"{RulesComplexity} and clients") with
        {
            Arguments = "username [rule...]",
            Difference = "Changes the user on all nodes of a Raft group. A blocked command that loses permission fails with `NOPERM`.",
        },
    ];

    private static Command Define(
        string name, int arity, CommandFlags flags, CommandHandler handler, string summary, string complexity = "O(1)") =>
        new($"acl|{name}", arity, flags, KeySpecification.None, handler) { Summary = summary, Since = "6.0.0", Complexity = complexity };

    /// <summary>Creates the definition of a subcommand that takes one optional argument.</summary>
    private static Command DefineOptional(string name, CommandFlags flags, CommandHandler handler, string summary, string argument)
    {
        return Define(name, -2, flags, Run, summary) with { Arguments = argument };

        void Run(CommandContext context)
        {
            if (context.Count > 3)
            {
                context.FailSubcommand();
            }
            else
            {
                handler(context);
            }
        }
    }

    private void Help(CommandContext context) => context.Reply.WriteHelp(
    [
        "ACL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        .. Container.Subcommands.OrderBy(definition => definition.Name, StringComparer.Ordinal).SelectMany(
            definition =>
                (string[])
                [
                    $"{definition.Name.Split('|')[1].ToUpperInvariant()} {definition.Arguments}".TrimEnd(),
                    $"    {definition.Summary}.",
                ]),
    ]);
}
