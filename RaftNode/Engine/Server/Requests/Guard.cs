using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Decides for a feature whether a command may run now. It is asked only while it is on.</summary>
internal abstract class Guard
{
    /// <summary>Whether it may refuse or delay a command.</summary>
    public bool IsOn
    {
        get;
        set
        {
            field = value;
            Switched();
        }
    }

    /// <summary>Called when the guard may have been switched on or off.</summary>
    public Action Switched { get; set; } = static () => { };

    /// <summary>Does the work that may spare the next command a refusal.</summary>
    public virtual void Prepare()
    {
    }

    /// <summary>Returns the error that refuses a command, or null.</summary>
    public virtual string? ProblemOf(Session session, Command command, in RespRequest request) => null;

    /// <summary>Returns the error that rejects a script before it starts, or null. The script declares <paramref name="flags"/>.</summary>
    public virtual string? ProblemOfScript(Session session, CommandFlags flags) => null;

    /// <summary>Whether a command has to wait.</summary>
    public virtual bool Delays(Session session, Command command, in RespRequest request) => false;

    /// <summary>Holds a client whose command has to wait. The feature resumes it later.</summary>
    public virtual void HoldClient(Session session)
    {
    }
}
