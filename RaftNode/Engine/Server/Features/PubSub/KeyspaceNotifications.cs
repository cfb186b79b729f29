using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Publishes keyspace notifications. See https://redis.io/docs/latest/develop/use/keyspace-notifications/</summary>
internal sealed class KeyspaceNotifications(Publisher publisher, ServerSettings settings)
{
    private const string Letters = "KEg$lshzxetdmn";

    /// <summary>Parses a <c>notify-keyspace-events</c> value, such as <c>KEA</c>.</summary>
    public static bool TryParse(string letters, out KeyEvents events)
    {
        events = KeyEvents.None;
        foreach (var letter in letters)
        {
            var position = Letters.IndexOf(letter);
            if (letter != 'A' && position < 0)
            {
                return false;
            }

            events |= letter == 'A' ? KeyEvents.All : (KeyEvents)(1 << position);
        }

        return true;
    }

    /// <summary>
    /// Formats a <c>notify-keyspace-events</c> value for CONFIG GET, with the event classes first and the alias <c>A</c> where it applies.
    /// </summary>
    /// <remarks>
    /// <c>A</c> doesn't include <c>n</c>, so <c>n</c> is written separately. Redis 7.0 omits it in this case, which causes CONFIG REWRITE
    /// to lose the flag.
    /// </remarks>
    public static string Format(KeyEvents events)
    {
        var text = new StringBuilder();
        var hasAll = events.HasFlag(KeyEvents.All);
        if (hasAll)
        {
            text.Append('A');
        }

        foreach (var letter in hasAll ? "n" : "g$lshzxetdn")
        {
            if (events.HasFlag((KeyEvents)(1 << Letters.IndexOf(letter))))
            {
                text.Append(letter);
            }
        }

        foreach (var letter in "KEm")
        {
            if (events.HasFlag((KeyEvents)(1 << Letters.IndexOf(letter))))
            {
                text.Append(letter);
            }
        }

        return text.ToString();
    }

    public void Publish(ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if (settings.NotifyKeyspaceEvents.HasFlag(KeyEvents.Keyspace))
        {
            publisher.Publish([.. Encoding.ASCII.GetBytes($"__keyspace@{keyspace.Number}__:"), .. key], name);
        }

        if (settings.NotifyKeyspaceEvents.HasFlag(KeyEvents.Keyevent))
        {
            publisher.Publish([.. Encoding.ASCII.GetBytes($"__keyevent@{keyspace.Number}__:"), .. name], key);
        }
    }
}
