using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>A rule such as <c>+get</c>, <c>-config|set</c>, <c>+select|0</c> or <c>-@admin</c>.</summary>
/// <param name="Allows">Whether the rule's sign is <c>+</c>.</param>
/// <param name="Subject">The text after the sign, in lower case.</param>
/// <param name="Category">The category that it names, if any.</param>
internal sealed record CommandRule(bool Allows, string Subject, AclCategories Category = AclCategories.None)
{
    /// <summary>Whether it names a category in which this server has no commands.</summary>
    public bool NamesAbsentCategory => Subject is ['@', ..] && Category == AclCategories.None;

    /// <summary>Whether the rule decides on all requests of a command.</summary>
    public bool Covers(Command command) => (command.AllCategories & Category) != AclCategories.None || Includes(command.Name);

    /// <summary>Whether a name is the subject, or one of its subcommands or first arguments.</summary>
    public bool Includes(string name) => name == Subject || name.StartsWith($"{Subject}|", StringComparison.Ordinal);

    /// <summary>Returns the first argument with which the rule allows a command, or null.</summary>
    public string? FirstArgumentOf(Command command) =>
        Allows && Subject.StartsWith($"{command.Name}|", StringComparison.Ordinal) ? Subject[(command.Name.Length + 1)..] : null;

    public override string ToString() => (Allows ? '+' : '-') + Subject;
}
