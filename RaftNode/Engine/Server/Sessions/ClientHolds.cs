using System.Diagnostics.CodeAnalysis;

namespace RaftNode.Server.Sessions;

/// <summary>
/// Suspends request processing for clients, and queues resumed clients to be served before the event loop iteration ends.
/// </summary>
internal sealed class ClientHolds
{
    private readonly Queue<Session> _released = new();

    /// <summary>Gets a value indicating whether any resumed clients are waiting to be served.</summary>
    public bool HasReleased => _released.Count > 0;

    /// <summary>Suspends a client for the specified reason, starting with its next request.</summary>
    public static void Hold(Session session, Hold hold) => session.Holds |= hold;

    /// <summary>Clears one reason for suspending a client and, if that reason was set, schedules the client to be served.</summary>
    public void Release(Session session, Hold hold)
    {
        if (session.Holds.HasFlag(hold))
        {
            session.Holds &= ~hold;
            Resume(session);
        }
    }

    /// <summary>Schedules a client's buffered requests to be executed before the event loop iteration ends.</summary>
    public void Resume(Session session) => _released.Enqueue(session);

    /// <summary>Returns whether a client was resumed in this event loop iteration and still has buffered requests to execute.</summary>
    public bool IsResuming(Session session) => session.Reader.UnreadBytes > 0 && _released.Contains(session);

    /// <summary>Dequeues the next resumed client so that its requests can be executed.</summary>
    public bool TryTakeReleased([NotNullWhen(true)] out Session? session) => _released.TryDequeue(out session);
}
