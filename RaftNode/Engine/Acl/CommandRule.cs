using RaftNode.Commands;

namespace RaftNode.Acl;

/// <summary>Represents an ACL command rule, such as <c>+get</c>, <c>-config|set</c>, <c>+select|0</c>, or <c>-@admin</c>.</summary>
/// <param name="Allows"><see langword="true"/> for a <c>+</c> rule; <see langword="false"/> for a <c>-</c> rule.</param>
/// <param name="Subject">The text after the sign, in lowercase.</param>
/// <param name="Category">The ACL category that the rule refers to, if any.</param>
internal sealed record CommandRule(bool Allows, string Subject, AclCategories Category = AclCategories.None)
{
    /// <summary>Determines whether the rule applies to a command regardless of its arguments.</summary>
    public bool Covers(Command command) => (command.AllCategories & Category) != AclCategories.None || Includes(command.Name);

    /// <summary>Determines whether a name equals the rule's subject or is a subcommand or first-argument form of it.</summary>
    public bool Includes(string name) => name == Subject || name.StartsWith($"{Subject}|", StringComparison.Ordinal);

    /// <summary>
    /// Returns the first argument that this rule allows for a command, such as <c>0</c> in <c>+select|0</c>, or <see langword="null"/> if
    /// there is none.
    /// </summary>
    public string? GetFirstArgument(Command command) =>
        Allows && Subject.StartsWith($"{command.Name}|", StringComparison.Ordinal) ? Subject[(command.Name.Length + 1)..] : null;

    public override string ToString() => (Allows ? '+' : '-') + Subject;
}
