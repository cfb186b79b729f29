using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Acl;

/// <summary>Specifies the kinds of ACL permissions, in the order in which they are checked.</summary>
internal enum PermissionKind
{
    Database,
    Command,
    Key,
    Channel,
}

/// <summary>Describes why an ACL check denied a request and provides the corresponding Redis error messages.</summary>
/// <param name="PermissionKind">The kind of permission that is missing.</param>
/// <param name="Command">The denied command.</param>
/// <param name="Position">The argument index of the denied key, channel, or database number, or 0 for the command itself.</param>
internal readonly record struct Denial(PermissionKind PermissionKind, Command Command, int Position = 0)
{
    public string Reason => PermissionKind switch
    {
        PermissionKind.Database => "database",
        PermissionKind.Command => "command",
        PermissionKind.Key => "key",
        _ => "channel",
    };

    public string Error => PermissionKind switch
    {
        PermissionKind.Database => "NOPERM No permissions to access database",
        PermissionKind.Command => $"NOPERM this user has no permissions to run the '{Command.Name}' command",
        _ => $"NOPERM this user has no permissions to access one of the {Reason}s used as arguments",
    };

    public string ErrorAtExec =>
        "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "
        + "This command is no longer allowed for the following reason: no permission to " + PermissionKind switch
        {
            PermissionKind.Database => "access the database",
            PermissionKind.Command => "execute the command or subcommand",
            PermissionKind.Key => "touch the specified keys",
            _ => "access one of the channels used as arguments",
        };

    public string ErrorInScript => "The user executing the script can't " + PermissionKind switch
    {
        PermissionKind.Database => "access this database",
        PermissionKind.Command => "run this command or subcommand",
        PermissionKind.Key => "access at least one of the keys mentioned in the command arguments",
        _ => "publish to the channel mentioned in the command",
    };

    /// <summary>Returns the command name, key, channel, or database number to which access was denied.</summary>
    public ReadOnlySpan<byte> GetObject(in RespRequest request) =>
        PermissionKind == PermissionKind.Command || Position == 0 ? AclText.Encode(Command.Name) : request[Position];

    /// <summary>Determines whether this denial occurred at a later stage of the permission check than another denial.</summary>
    public bool IsLaterThan(Denial other) =>
        PermissionKind != other.PermissionKind ? PermissionKind > other.PermissionKind : Position > other.Position;
}
