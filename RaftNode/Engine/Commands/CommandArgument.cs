namespace RaftNode.Commands;

/// <summary>The argument types reported by COMMAND DOCS.</summary>
internal enum ArgumentType
{
    String,
    Integer,
    Double,
    Key,
    Pattern,
    UnixTime,

    /// <summary>A keyword that takes no value, such as WITHSCORES.</summary>
    PureToken,

    /// <summary>A choice between several alternative arguments.</summary>
    OneOf,

    /// <summary>A sequence of arguments that are specified together.</summary>
    Block,
}

/// <summary>Describes a command argument for COMMAND DOCS.</summary>
/// <param name="Name">The display name of the argument.</param>
/// <param name="Type">The type of the argument.</param>
internal sealed record CommandArgument(string Name, ArgumentType Type)
{
    /// <summary>
    /// The keyword that precedes the argument, or the keyword itself for a pure token. Null if the argument has no keyword.
    /// </summary>
    public string? Token { get; init; }

    public bool IsOptional { get; init; }

    /// <summary>Whether the argument may be repeated.</summary>
    public bool IsMultiple { get; init; }

    /// <summary>Whether the keyword must be repeated before each occurrence of the argument.</summary>
    public bool RepeatsToken { get; init; }

    /// <summary>The nested arguments: the alternatives of a choice, or the members of a block.</summary>
    public IReadOnlyList<CommandArgument> Parts { get; init; } = [];
}
