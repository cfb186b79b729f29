using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Tracking;

/// <summary>
/// Sends invalidation messages to clients. Messages are queued until no command is running, so that they are never written in the middle of
/// a reply.
/// </summary>
internal sealed class Invalidations(SessionTable sessions, OutputBuffers outputs)
{
    private readonly Queue<(TrackingClient Client, byte[][]? Keys)> _waiting = new();

    public bool AreWaiting => _waiting.Count > 0;

    /// <summary>Queues an invalidation message. If <paramref name="keys"/> is null, all keys are invalidated.</summary>
    public void Add(TrackingClient client, byte[][]? keys) => _waiting.Enqueue((client, keys));

    public void Deliver()
    {
        while (_waiting.TryDequeue(out var next))
        {
            var redirect = next.Client.Options.Redirect;
            var target = redirect == 0 ? next.Client.Session : sessions.Find(redirect);
            if (target is null)
            {
                ReportBrokenRedirect(next.Client);
            }
            else if (Listens(target) && (target.Version == RespVersion.Resp3 || (redirect != 0 && target.SubscriptionCount > 0)))
            {
                // Make the leader hold the message until the change is committed. Otherwise the client could read the old value again from
                // a follower.
                target.RevealsData = true;
                Write(outputs.GetWriter(target), target.Version, next.Keys);
            }
        }
    }

    private static bool Listens(Session session) => session is { IsClosed: false, ClosesAfterReply: false };

    private static void Write(RespWriter writer, RespVersion version, byte[][]? keys)
    {
        if (version == RespVersion.Resp3)
        {
            writer.WritePushHeader(2);
            writer.WriteBulkString("invalidate"u8);
        }
        else
        {
            writer.WriteArrayHeader(3);
            writer.WriteBulkString("message"u8);
            writer.WriteBulkString("__redis__:invalidate"u8);
        }

        if (keys is null)
        {
            writer.WriteNull();
            return;
        }

        writer.WriteArrayHeader(keys.Length);
        foreach (var key in keys)
        {
            writer.WriteBulkString(key);
        }
    }

    private void ReportBrokenRedirect(TrackingClient client)
    {
        client.IsRedirectBroken = true;
        if (Listens(client.Session) && client.Session.Version == RespVersion.Resp3)
        {
            var writer = outputs.GetWriter(client.Session);
            writer.WritePushHeader(2);
            writer.WriteBulkString("tracking-redir-broken"u8);
            writer.WriteInteger(client.Options.Redirect);
        }
    }
}
