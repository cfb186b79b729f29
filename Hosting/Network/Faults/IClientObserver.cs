using RedisLib;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Observes the client connections of a fault relay, and selects their servers. The relay decrypts these connections.</summary>
internal interface IClientObserver
{
    /// <summary>Adds taps to a new connection. The relay forwards or resets the connection when the task completes.</summary>
    Task OnOpenedAsync(FaultConnection connection);

    /// <summary>Returns the address to which a new connection is forwarded.</summary>
    RedisEndpoint GetTarget(FaultConnection connection);

    void OnClosed(FaultConnection connection);
}
