using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>The kinds of rights, in the order in which a request is checked.</summary>
internal enum Right
{
    Database,
    Command,
    Key,
    Channel,
}

/// <summary>The right that a request lacks, with Redis's words for it in each situation.</summary>
/// <param name="Right">The kind of right.</param>
/// <param name="Command">The denied command.</param>
/// <param name="Position">The position of the key, channel or database number in the request, or 0 for the command itself.</param>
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

    /// <summary>Returns the name of the command, key or channel, or the database number that the request names.</summary>
    public ReadOnlySpan<byte> ObjectIn(in RespRequest request) =>
        Right == Right.Command || Position == 0 ? AclText.Encode(Command.Name) : request[Position];

    /// <summary>Whether the request got further before this denial than before another one.</summary>
    public bool IsLaterThan(Denial other) => Right != other.Right ? Right > other.Right : Position > other.Position;
}
