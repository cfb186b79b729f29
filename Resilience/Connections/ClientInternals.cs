using System.Net.Sockets;
using System.Reflection;
using Microsoft.Extensions.Logging;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Provides the members of StackExchange.Redis that recovery needs and that aren't public.</summary>
/// <remarks>Each lookup names its type and member literally, so that trimming and native AOT keep them.</remarks>
internal static class ClientInternals
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.ExactBinding;
    private const string RedisServer = "StackExchange.Redis.RedisServer, StackExchange.Redis";
    private const string ServerEndPoint = "StackExchange.Redis.ServerEndPoint, StackExchange.Redis";
    private const string PhysicalBridge = "StackExchange.Redis.PhysicalBridge, StackExchange.Redis";
    private const string BridgeState = "StackExchange.Redis.PhysicalBridge+State, StackExchange.Redis";
    private const string PhysicalConnection = "StackExchange.Redis.PhysicalConnection, StackExchange.Redis";

    private static readonly PropertyInfo? RawConfig =
        OfType(typeof(ConfigurationOptions), typeof(ConnectionMultiplexer).GetProperty("RawConfig", Any));

    private static readonly PropertyInfo? Disposed = OfType(typeof(bool), typeof(ConnectionMultiplexer).GetProperty("IsDisposed", Any));
    private static readonly PropertyInfo? AuthException =
        OfType(typeof(Exception), typeof(ConnectionMultiplexer).GetProperty("AuthException", Any));

    private static readonly FieldInfo? RetryPolicy =
        OfType(typeof(IReconnectRetryPolicy), typeof(ConfigurationOptions).GetField("reconnectRetryPolicy", Any));

    private static readonly FieldInfo? Server = OfType(Type.GetType(ServerEndPoint), Type.GetType(RedisServer)?.GetField("server", Any));
    private static readonly FieldInfo? Interactive =
        OfType(Type.GetType(PhysicalBridge), Type.GetType(ServerEndPoint)?.GetField("interactive", Any));

    private static readonly FieldInfo? Subscription =
        OfType(Type.GetType(PhysicalBridge), Type.GetType(ServerEndPoint)?.GetField("subscription", Any));

    private static readonly FieldInfo? Physical =
        OfType(Type.GetType(PhysicalConnection), Type.GetType(PhysicalBridge)?.GetField("physical", Any));

    private static readonly MethodInfo? TryConnect =
        OfType(Type.GetType(PhysicalConnection), Type.GetType(PhysicalBridge)?.GetMethod("TryConnect", Any, [typeof(ILogger)]));

    private static readonly MethodInfo? KeepAlive =
        OfType(typeof(void), Type.GetType(PhysicalBridge)?.GetMethod("KeepAlive", Any, [typeof(bool)]));

    private static readonly MethodInfo? OnDisconnected =
        (Type.GetType(PhysicalConnection), Type.GetType(BridgeState)) is ({ } physical, { } state)
            ? OfType(typeof(void), Type.GetType(PhysicalBridge)?.GetMethod(
                "OnDisconnected", Any, [typeof(ConnectionFailureType), physical, typeof(bool).MakeByRefType(), state.MakeByRefType()]))
            : null;

    private static readonly MethodInfo? CountAwaiting =
        OfType(typeof(int), Type.GetType(PhysicalConnection)?.GetMethod("GetSentAwaitingResponseCount", Any, []));

    private static readonly FieldInfo? SocketField = OfType(typeof(Socket), Type.GetType(PhysicalConnection)?.GetField("_socket", Any));
    private static readonly FieldInfo? LastReadField =
        OfType(typeof(int), Type.GetType(PhysicalConnection)?.GetField("lastReadTickCount", Any));

    /// <summary>Gets whether the client has every member, with the expected signature. If not, no other member can be used.</summary>
    public static bool AreAvailable { get; } = Array.TrueForAll<MemberInfo?>(
        [
            RawConfig, Disposed, AuthException, RetryPolicy, Server, Interactive, Subscription, Physical, TryConnect, KeepAlive,
            OnDisconnected, CountAwaiting, SocketField, LastReadField,
        ],
        member => member is not null);

    /// <summary>Returns the multiplexer's live options.</summary>
    public static ConfigurationOptions GetOptions(ConnectionMultiplexer client) => (ConfigurationOptions)RawConfig!.GetValue(client)!;

    public static bool IsDisposed(ConnectionMultiplexer client) => Disposed!.GetValue(client) is true;

    /// <summary>Returns the first error that the client attributed to its credentials or to TLS.</summary>
    public static Exception? GetAuthenticationError(ConnectionMultiplexer client) => (Exception?)AuthException!.GetValue(client);

    /// <summary>Returns whether the app has chosen a retry policy. The public property would create and store a default one.</summary>
    public static bool HasRetryPolicy(ConfigurationOptions options) =>
        (RetryPolicy!.GetValue(options) ?? options.Defaults.ReconnectRetryPolicy) is not null;

    /// <summary>Returns one of a server's two connections, or null if the client hasn't needed it.</summary>
    public static Bridge? GetBridge(IServer server, ConnectionType type) =>
        (type == ConnectionType.Interactive ? Interactive : Subscription)!.GetValue(Server!.GetValue(server)) is { } bridge
            ? new(bridge)
            : null;

    /// <summary>Returns a member if its value or result has the expected type, and null otherwise.</summary>
    private static T? OfType<T>(Type? expected, T? member)
        where T : MemberInfo =>
        expected == ((member as FieldInfo)?.FieldType ?? (member as PropertyInfo)?.PropertyType ?? (member as MethodInfo)?.ReturnType)
            ? member
            : null;

    /// <summary>The client's PhysicalBridge, which represents one connection to a server across reconnections.</summary>
    internal readonly record struct Bridge(object Instance)
    {
        public Socket? Socket => Physical!.GetValue(Instance) is { } connection ? (Socket?)SocketField!.GetValue(connection) : null;

        /// <summary>Gets the <see cref="Environment.TickCount"/> at which bytes last arrived, or null if there's no socket.</summary>
        public int? LastRead => Physical!.GetValue(Instance) is { } connection ? (int?)LastReadField!.GetValue(connection) : null;

        /// <summary>Starts a connection attempt, unless the bridge is connected or already connecting.</summary>
        public void Connect() => TryConnect!.Invoke(Instance, [null]);

        /// <summary>Sends the client's keep-alive command. The public API can't ping a specific subscription connection.</summary>
        public void Ping() => KeepAlive!.Invoke(Instance, [true]);

        /// <summary>Makes the client open a new socket for new commands. The old socket stays open for its replies.</summary>
        /// <returns>A function that counts the replies that the old socket is waiting for.</returns>
        public Func<int> Detach()
        {
            var connection = Physical!.GetValue(Instance);
            OnDisconnected!.Invoke(Instance, [ConnectionFailureType.SocketClosed, connection, null, null]);
            return () => connection is null ? 0 : (int)CountAwaiting!.Invoke(connection, parameters: null)!;
        }
    }
}
