using System.Collections;
using System.Reflection;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Provides access to the private queue in which StackExchange.Redis matches replies with commands.</summary>
/// <remarks>
/// A batch is written all at once, so the <see cref="CallGate"/> can't separate its commands. Removing them from this queue lets another
/// actor's command receive its reply first. If a client version lacks the queue, such a search is inconclusive.
/// </remarks>
internal sealed class ReplyQueue(ICollection messages)
{
    private static readonly string[] Fields = ["server", "interactive", "physical", "_writtenAwaitingResponse"];

    public int Count => messages.Count;

    /// <summary>Returns the queue of a multiplexer's current connection, or null if it can't be found.</summary>
    public static ReplyQueue? Find(ConnectionMultiplexer multiplexer) =>
        Fields.Aggregate((object?)multiplexer.GetServers().FirstOrDefault(), GetField) is ICollection queue
        && queue.GetType().Name == typeof(Queue<>).Name
            ? new(queue)
            : null;

    /// <summary>Removes the oldest command, and returns an action that adds it to the end of the queue.</summary>
    public Action Withdraw()
    {
        var message = Invoke(nameof(Queue<>.Dequeue), []);
        return () => Invoke(nameof(Queue<>.Enqueue), [message]);
    }

    private static object? GetField(object? owner, string name) =>
        owner?.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(owner);

    private object? Invoke(string method, object?[] arguments)
    {
        lock (messages)
        {
            return messages.GetType().GetMethod(method)!.Invoke(messages, arguments);
        }
    }
}
