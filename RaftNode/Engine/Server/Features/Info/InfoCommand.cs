using System.Globalization;
using System.Text;
using RaftNode.Commands;

namespace RaftNode.Server.Features.Info;

/// <summary>
/// Implements the INFO command by combining the sections that each feature provides. See https://redis.io/docs/latest/commands/info/
/// </summary>
internal sealed class InfoCommand(ServerContext server)
{
    /// <summary>The order of the INFO sections, which follows Redis. Sections that aren't listed here come last.</summary>
    private static readonly string[] Order =
    [
        "Server", "Clients", "Memory", "Persistence", "Stats", "Replication", "CPU", "Modules", "Commandstats", "Errorstats",
        "Latencystats", "Raft", "Cluster", "Keyspace",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new("info", -1, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None, Execute)
        {
            Summary = "Get information and statistics about the server", Since = "1.0.0", Complexity = "O(1)",
            Difference = "Omits the fields that are specific to redis-server, such as its compiler version and allocator statistics. "
                + "Fields for unsupported features, such as forks and defragmentation, are 0.",
            Arguments = "[section...]",
            Categories = AclCategories.Dangerous,
            Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
        },
    ];

    /// <summary>
    /// Returns the INFO text for the named sections. The names <c>default</c>, <c>all</c> and <c>everything</c> each select multiple
    /// sections.
    /// </summary>
    public string GetText(IReadOnlyCollection<string> names)
    {
        var hasAll = names.Contains("all", StringComparer.OrdinalIgnoreCase)
            || names.Contains("everything", StringComparer.OrdinalIgnoreCase);
        var hasDefault = names.Count == 0 || names.Contains("default", StringComparer.OrdinalIgnoreCase);
        var text = new StringBuilder();
        foreach (var section in GetSections())
        {
            if (hasAll || (hasDefault && section.IsDefault) || names.Contains(section.Name, StringComparer.OrdinalIgnoreCase))
            {
                text.Append(text.Length > 0 ? "\r\n" : "").Append("# ").Append(section.Title).Append("\r\n");
                foreach (var (name, value) in section.Read())
                {
                    text.Append(CultureInfo.InvariantCulture, $"{name}:{value}\r\n");
                }
            }
        }

        return text.ToString();
    }

    /// <summary>Returns the sections in output order, merging sections that have the same title.</summary>
    private IEnumerable<InfoSection> GetSections() =>
        from section in server.Services.Info
        group section by section.Title into parts
        orderby (uint)Array.IndexOf(Order, parts.Key)
        select parts.First() with { Read = () => parts.SelectMany(part => part.Read()) };

    private void Execute(CommandContext context)
    {
        var names = new List<string>();
        for (var i = 1; i < context.Count; i++)
        {
            names.Add(Encoding.UTF8.GetString(context[i]));
        }

        context.Reply.WriteVerbatimString(Encoding.UTF8.GetBytes("txt:" + GetText(names)));
    }
}
