using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>The guards of all features, in order. While none is on, a command pays one comparison for all of them.</summary>
internal sealed class Guards
{
    private readonly Guard[] _all;

    public Guards(IEnumerable<Guard> all)
    {
        _all = [.. all];
        Array.ForEach(_all, guard => guard.Switched = Switch);
        Switch();
    }

    /// <summary>Whether one of them is to be asked.</summary>
    public bool AreOn { get; private set; }

    /// <summary>Prepares and asks each guard in turn. Returns the first error, or null.</summary>
    public string? Judge(Session session, Command command, in RespRequest request)
    {
        foreach (var guard in _all)
        {
            if (!guard.IsOn)
            {
                continue;
            }

            guard.Prepare();
            if (guard.ProblemOf(session, command, request) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    /// <summary>Returns the first error with which an active guard rejects a script before it starts, or null.</summary>
    public string? JudgeScript(Session session, CommandFlags flags)
    {
        if (!AreOn)
        {
            return null;
        }

        foreach (var guard in _all)
        {
            if (guard.IsOn && guard.ProblemOfScript(session, flags) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    /// <summary>Holds the client if a guard delays its command.</summary>
    public bool TryHold(Session session, Command command, in RespRequest request)
    {
        foreach (var guard in _all)
        {
            if (guard.IsOn && guard.Delays(session, command, request))
            {
                guard.HoldClient(session);
                return true;
            }
        }

        return false;
    }

    private void Switch() => AreOn = Array.Exists(_all, static guard => guard.IsOn);
}
