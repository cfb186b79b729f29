using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features;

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

    /// <summary>Whether a command has to wait.</summary>
    public bool Hold(Session session, Command command, in RespRequest request)
    {
        foreach (var guard in _all)
        {
            if (guard.IsOn && guard.Holds(session, command, request))
            {
                return true;
            }
        }

        return false;
    }

    private void Switch() => AreOn = Array.Exists(_all, static guard => guard.IsOn);
}
