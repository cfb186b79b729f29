using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Data;

/// <summary>Receives notifications about changes to keys.</summary>
internal interface IKeyObserver
{
    /// <summary>
    /// Called when a key is modified or deleted. <paramref name="changer"/> is the client that made the change, or null if the server made
    /// it.
    /// </summary>
    void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer);

    /// <summary>Called when an expired key is removed.</summary>
    void Expired(Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <inheritdoc cref="IStoreObserver.Hidden"/>
    void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>Called before a database is flushed or swapped with another database.</summary>
    void Changed(Keyspace keyspace, Keyspace? replacement);
}

/// <summary>Publishes a keyspace notification with the specified event name.</summary>
internal delegate void KeyNotification(ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key);

/// <summary>Dispatches key events to the registered observers. If there are no observers, the cost per command is one comparison.</summary>
internal sealed class KeyspaceEvents(ServerSettings settings)
{
    private IKeyObserver[] _observers = [];

    /// <summary>Gets or sets the callback that publishes the events enabled by <c>notify-keyspace-events</c>.</summary>
    public KeyNotification Publish { get; set; } = static (_, _, _) => { };

    /// <summary>Gets or sets the callback that is invoked after FLUSHALL with the number of changes that the flush counts as.</summary>
    public Action<long>? Cleared { get; set; }

    /// <summary>Registers an observer for all keys.</summary>
    public void Subscribe(IKeyObserver observer) => _observers = [.. _observers, observer];

    public void Unsubscribe(IKeyObserver observer) => _observers = [.. _observers.Where(other => other != observer)];

    /// <summary>Publishes a keyspace notification if its event class is enabled.</summary>
    public void Notify(KeyEvents kind, ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        if ((settings.NotifyKeyspaceEvents & kind) != KeyEvents.None)
        {
            Publish(name, keyspace, key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.Changed(Keyspace, ReadOnlySpan{byte}, IClient?)"/>
    public void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer)
    {
        foreach (var observer in _observers)
        {
            observer.Changed(keyspace, key, changer);
        }
    }

    /// <inheritdoc cref="IKeyObserver.Expired"/>
    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        foreach (var observer in _observers)
        {
            observer.Expired(keyspace, key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.Hidden"/>
    public void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        foreach (var observer in _observers)
        {
            observer.Hidden(keyspace, key);
        }
    }

    /// <inheritdoc cref="IKeyObserver.Changed(Keyspace, Keyspace?)"/>
    public void Changed(Keyspace keyspace, Keyspace? replacement)
    {
        foreach (var observer in _observers)
        {
            observer.Changed(keyspace, replacement);
        }
    }
}
