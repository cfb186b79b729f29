using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>The view of a client connection that is available to command handlers.</summary>
internal interface IClient
{
    /// <summary>The connection ID shown in CLIENT LIST. IDs are never reused.</summary>
    long Id { get; }

    /// <summary>The RESP version negotiated with HELLO.</summary>
    RespVersion Version { get; set; }

    /// <summary>The number of the database chosen with SELECT.</summary>
    int Database { get; set; }

    /// <summary>Whether CLIENT NO-TOUCH is on. Change it with <see cref="CommandContext.SetNoTouch"/>.</summary>
    bool IsNoTouch { get; set; }

    /// <summary>
    /// Returns whether the client has permission to read all keys. This is required for the BY and GET patterns of SORT, which read keys
    /// that aren't named in the request.
    /// </summary>
    bool MayReadAllKeys(Command command, in RespRequest request);
}
