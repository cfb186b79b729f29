using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Runs the guards of all features in order. If no guard is enabled, the cost per command is a single flag check.</summary>
internal sealed class Guards
{
    private readonly Guard[] _all;

    public Guards(IEnumerable<Guard> all)
    {
        _all = [.. all];
        Array.ForEach(_all, guard => guard.EnabledChanged = Refresh);
        Refresh();
    }

    /// <summary>Gets a value indicating whether any guard is enabled.</summary>
    public bool AnyEnabled { get; private set; }

    /// <summary>Prepares and runs each enabled guard in order. Returns the first error, or null if the command is allowed.</summary>
    public string? Check(Session session, Command command, in RespRequest request)
    {
        foreach (var guard in _all)
        {
            if (!guard.IsEnabled)
            {
                continue;
            }

            guard.Prepare();
            if (guard.Check(session, command, request) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>
    /// Checks a script with each enabled guard before the script starts. Returns the first error, or null if the script is allowed.
    /// </summary>
    public string? CheckScript(Session session, CommandFlags flags)
    {
        if (!AnyEnabled)
        {
            return null;
        }

        foreach (var guard in _all)
        {
            if (guard.IsEnabled && guard.CheckScript(session, flags) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>Suspends the client and returns true if any guard delays its command.</summary>
    public bool TryHold(Session session, Command command, in RespRequest request)
    {
        foreach (var guard in _all)
        {
            if (guard.IsEnabled && guard.ShouldDelay(session, command, request))
            {
                guard.HoldClient(session);
                return true;
            }
        }

        return false;
    }

    private void Refresh() => AnyEnabled = Array.Exists(_all, static guard => guard.IsEnabled);
}
