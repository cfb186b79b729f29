using RaftNode.Commands;

namespace RaftNode.Server.Features.Acl;

/// <summary>Provides the command definitions for ACL and its subcommands. See https://redis.io/docs/latest/commands/acl/</summary>
internal sealed class AclRows(AclQueries queries, AclChanges changes, bool isOfGroup)
{
    private const CommandFlags Plain = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;
    private const CommandFlags Admin = Plain | CommandFlags.Admin;
    private const string OfUsers = "O(N) where N is the number of users";
    private const string OfRules = "O(N) where N is the number of rules";
    private const string ClientsComplexity = "O(N) where N is the number of clients";

    public Command Container => new("acl", -2, CommandFlags.None, KeySpecification.None, static _ => { })
    {
        Summary = "A container for access control list commands", Since = "6.0.0", Complexity = "Depends on subcommand.",
        Subcommands = [.. Queries, .. Changes],
    };

    private CommandFlags Changing => isOfGroup ? Admin | CommandFlags.MayReplicate : Admin;

    private Command[] Queries =>
    [
        Optional("cat", Plain, queries.Categories, "List the ACL categories, or the commands in a category", "[categoryname]"),
        Row("dryrun", -4, Admin, queries.DryRun, "Check whether a user can run a command, without running it") with
        {
            Since = "7.0.0", Arguments = "username command [arg...]",
        },
        Optional("genpass", Plain, AclQueries.GeneratePassword, "Generate a random password", "[bits:integer]"),
        Row("getuser", 3, Admin, queries.GetUser, "Get the rules of a user", OfRules) with
        {
            Arguments = "username", Difference = "Lists command rules in the order in which they were applied, as Redis 7.2 does.",
        },
        Row("help", 2, CommandFlags.Loading | CommandFlags.Stale, Help, "Show helpful text about the different subcommands"),
        Row("list", 2, Admin, queries.List, "List all users with their rules", OfUsers),
        Optional("log", Admin, queries.Log, "List or clear recent ACL denials", "[count:integer | RESET]"),
        Row("users", 2, Admin, queries.Names, "List the names of all users", OfUsers),
        Row("whoami", 2, Plain, AclQueries.WhoAmI, "Get the username of the current connection"),
    ];

    private Command[] Changes =>
    [
        Row("deluser", -3, Changing, changes.DeleteUsers, "Delete users and disconnect their clients", ClientsComplexity) with
        {
            Arguments = "username...",
        },
        Row("load", 2, Changing, changes.Load, "Reload all users from the ACL file", OfUsers),
        Row("save", 2, Admin, changes.Save, "Save all users to the ACL file", OfUsers),
        Row("setuser", -3, Changing, changes.SetUser, "Create or modify a user", $"{OfRules} and clients") with
        {
            Arguments = "username [rule...]",
            Difference = "Changes the user on all nodes of a Raft group. A blocked command that loses permission fails with `NOPERM`.",
        },
    ];

    private static Command Row(string name, int arity, CommandFlags flags, CommandMethod method, string summary, string cost = "O(1)") =>
        new($"acl|{name}", arity, flags, KeySpecification.None, method) { Summary = summary, Since = "6.0.0", Complexity = cost };

    /// <summary>Creates the definition of a subcommand that takes one optional argument.</summary>
    private static Command Optional(string name, CommandFlags flags, CommandMethod method, string summary, string argument)
    {
        return Row(name, -2, flags, Run, summary) with { Arguments = argument };

        void Run(CommandContext context)
        {
            if (context.Count > 3)
            {
                context.FailSubcommand();
            }
            else
            {
                method(context);
            }
        }
    }

    private void Help(CommandContext context) => context.Reply.WriteHelp(
    [
        "ACL <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        .. Container.Subcommands.OrderBy(row => row.Name, StringComparer.Ordinal).SelectMany(
            row => (string[])[$"{row.Name.Split('|')[1].ToUpperInvariant()} {row.Arguments}".TrimEnd(), $"    {row.Summary}."]),
    ]);
}
