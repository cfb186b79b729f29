using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>The client connection that a command is executed for, as far as commands know it.</summary>
internal interface IClient
{
    /// <summary>The id of the connection in CLIENT LIST; never used twice.</summary>
    long Id { get; }

    /// <summary>The protocol that HELLO chose.</summary>
    RespVersion Version { get; set; }

    /// <summary>The database that SELECT chose.</summary>
    int Database { get; set; }

    /// <summary>Whether CLIENT NO-TOUCH is on. Change it with <see cref="CommandContext.SetNoTouch"/>.</summary>
    bool IsNoTouch { get; set; }

    /// <summary>Whether a request may read keys that it does not name, as SORT does for BY and GET.</summary>
    bool MayReadAllKeys(Command command, in RespRequest request);
}
