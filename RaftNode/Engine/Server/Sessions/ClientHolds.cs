using System.Diagnostics.CodeAnalysis;

namespace RaftNode.Server.Sessions;

/// <summary>Holds the requests of clients, and resumes them before the round ends.</summary>
internal sealed class ClientHolds
{
    private readonly Queue<Session> _released = new();

    /// <summary>Whether there are clients whose requests are not to wait any more.</summary>
    public bool HasReleased => _released.Count > 0;

    /// <summary>Lets the requests of a client wait from the next one on.</summary>
    public static void Hold(Session session, Hold hold) => session.Holds |= hold;

    /// <summary>Ends a reason for waiting, if there was one.</summary>
    public void Release(Session session, Hold hold)
    {
        if (session.Holds.HasFlag(hold))
        {
            session.Holds &= ~hold;
            Resume(session);
        }
    }

    /// <summary>Schedules a client's buffered requests to be served before the round ends.</summary>
    public void Resume(Session session) => _released.Enqueue(session);

    /// <summary>Whether a client's hold has ended in this round, and its requests are still to be executed.</summary>
    public bool IsResuming(Session session) => session.Reader.UnreadBytes > 0 && _released.Contains(session);

    /// <summary>Takes the next released client, whose requests are to be executed now.</summary>
    public bool TryTakeReleased([NotNullWhen(true)] out Session? session) => _released.TryDequeue(out session);
}
