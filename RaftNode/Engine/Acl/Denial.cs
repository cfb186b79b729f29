using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>Specifies the kinds of ACL permissions, in the order in which they are checked.</summary>
internal enum Right
{
    Database,
    Command,
    Key,
    Channel,
}

/// <summary>Describes why an ACL check denied a request and provides the corresponding Redis error messages.</summary>
/// <param name="Right">The kind of permission that is missing.</param>
/// <param name="Command">The denied command.</param>
/// <param name="Position">The argument index of the denied key, channel, or database number, or 0 for the command itself.</param>
internal readonly record struct Denial(Right Right, Command Command, int Position = 0)
{
    public string Reason => Right switch
    {
        Right.Database => "database",
        Right.Command => "command",
        Right.Key => "key",
        _ => "channel",
    };

    public string Error => Right switch
    {
        Right.Database => "NOPERM No permissions to access database",
        Right.Command => $"NOPERM this user has no permissions to run the '{Command.Name}' command",
        _ => $"NOPERM this user has no permissions to access one of the {Reason}s used as arguments",
    };

    public string ErrorAtExec =>
        "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
        + "This command is no longer allowed for the following reason: no permission to " + Right switch
        {
            Right.Database => "access the database",
            Right.Command => "execute the command or subcommand",
            Right.Key => "touch the specified keys",
            _ => "access one of the channels used as arguments",
        };

    public string ErrorInScript => "The user executing the script can't " + Right switch
    {
        Right.Database => "access this database",
        Right.Command => "run this command or subcommand",
        Right.Key => "access at least one of the keys mentioned in the command arguments",
        _ => "publish to the channel mentioned in the command",
    };

    /// <summary>Returns the command name, key, channel, or database number to which access was denied.</summary>
    public ReadOnlySpan<byte> ObjectIn(in RespRequest request) =>
        Right == Right.Command || Position == 0 ? AclText.Encode(Command.Name) : request[Position];

    /// <summary>Determines whether this denial occurred at a later stage of the permission check than another denial.</summary>
    public bool IsLaterThan(Denial other) => Right != other.Right ? Right > other.Right : Position > other.Position;
}
