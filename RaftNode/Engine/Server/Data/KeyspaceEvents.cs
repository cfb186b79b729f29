using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Data;

/// <summary>Receives the events of keys.</summary>
internal interface IKeyObserver
{
    /// <summary>A key was changed or removed by a client's command, or by the server itself (null).</summary>
    void Changed(Keyspace keyspace, ReadOnlySpan<byte> key, IClient? changer);

    /// <summary>A key is removed since its time is over.</summary>
    void Expired(Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <inheritdoc cref="IStoreObserver.Hidden"/>
    void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>Everything in a database is about to go, or to become what another one has.</summary>
    void Changed(Keyspace keyspace, Keyspace? becomes);
}

/// <summary>Reports an event, under the name that keyspace notifications have for it.</summary>
internal delegate void KeyNotification(ReadOnlySpan<byte> name, Keyspace keyspace, ReadOnlySpan<byte> key);

/// <summary>Passes the events of keys to the current observers. Without observers it costs a command one comparison.</summary>
internal sealed class KeyspaceEvents(ServerSettings settings)
{
    private IKeyObserver[] _observers = [];

    /// <summary>Publishes the events that <c>notify-keyspace-events</c> names.</summary>
    public KeyNotification Publish { get; set; } = static (_, _, _) => { };

    /// <summary>Called after FLUSHALL, with the number of changes that it counts for.</summary>
    public Action<long>? Cleared { get; set; }

    /// <summary>Adds an observer of all keys.</summary>
    public void Follow(IKeyObserver observer) => _observers = [.. _observers, observer];

    public void Unfollow(IKeyObserver observer) => _observers = [.. _observers.Where(other => other != observer)];

    /// <summary>An event that subscribers may want to know.</summary>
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
    public void Changed(Keyspace keyspace, Keyspace? becomes)
    {
        foreach (var observer in _observers)
        {
            observer.Changed(keyspace, becomes);
        }
    }
}
