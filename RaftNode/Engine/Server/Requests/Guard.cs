using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Lets a feature reject or delay commands. A guard is called only while it is enabled.</summary>
internal abstract class Guard
{
    /// <summary>Gets or sets a value indicating whether the guard is enabled.</summary>
    public bool IsEnabled
    {
        get;
        set
        {
            field = value;
            EnabledChanged();
        }
    }

    /// <summary>Gets or sets the callback that is invoked whenever <see cref="IsEnabled"/> is set.</summary>
    public Action EnabledChanged { get; set; } = static () => { };

    /// <summary>Performs work that might keep the next command from being rejected, such as evicting keys.</summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Returns the error to reject a command with, or null to allow the command.</summary>
    public virtual string? Check(Session session, Command command, in RespRequest request) => null;

    /// <summary>
    /// Returns the error to reject a script with before it starts, or null to allow it. <paramref name="flags"/> are the flags that the
    /// script declares.
    /// </summary>
    public virtual string? CheckScript(Session session, CommandFlags flags) => null;

    /// <summary>Returns whether a command must be delayed.</summary>
    public virtual bool ShouldDelay(Session session, Command command, in RespRequest request) => false;

    /// <summary>Suspends a client whose command is delayed. The feature resumes the client later.</summary>
    public virtual void HoldClient(Session session)
    {
    }
}
