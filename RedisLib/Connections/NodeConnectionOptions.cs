using System.Text;
using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>Provides options for a connection to a single node, such as its endpoint, credentials, and timeouts.</summary>
public sealed record NodeConnectionOptions
{
    /// <summary>
    /// The upper limit for <see cref="MaxPendingCommands"/>. The queue of pending commands is preallocated at 8 bytes per entry.
    /// </summary>
    private const int MaxPendingCommandsLimit = 1024 * 1024;

    /// <summary>Gets the endpoint of the node to connect to.</summary>
    public required RedisEndpoint Endpoint { get; init; }

    /// <summary>
    /// Gets the address to open the socket to instead of <see cref="Endpoint"/>, for example to bypass a proxy. <see cref="Endpoint"/>
    /// still identifies the node in errors, telemetry and certificate validation.
    /// </summary>
    internal RedisEndpoint? ConnectTo { get; init; }

    /// <summary>Gets the ACL user name, or <see langword="null"/> for the default user. A user name requires a password.</summary>
    public string? User { get; init; }

    /// <summary>
    /// Gets the fallback user name to try with the same password if the node rejects <see cref="User"/>, or null for no fallback.
    /// </summary>
    internal string? FallbackUser { get; init; }

    /// <summary>Gets the password, or <see langword="null"/> if the node doesn't require authentication.</summary>
    public string? Password { get; init; }

    /// <summary>Gets the TLS settings, or <see langword="null"/> to connect without TLS.</summary>
    public RedisTls? Tls { get; init; }

    /// <summary>
    /// Gets the optional client name that appears in CLIENT LIST. The name can contain only printable ASCII characters, without spaces.
    /// </summary>
    public string? ClientName { get; init; }

    /// <summary>Gets the timeout for each connection attempt, including the handshake.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets the time to wait for a command's reply, including any time spent waiting for space in the send queue. During a large transfer,
    /// <see cref="TransferTimeout"/> applies instead if it is longer.
    /// </summary>
    /// <remarks>
    /// If the node neither sends nor accepts data for this long while a command is pending, it is considered unresponsive. All pending
    /// commands then fail and the connection is reestablished.
    /// </remarks>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets the extended command timeout that applies while a large request or reply is still being transferred. On most networks, a 512 MB
    /// value (the Redis maximum) takes longer than <see cref="CommandTimeout"/> to transfer.
    /// </summary>
    public TimeSpan TransferTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Gets how long the connection can be idle before a PING is sent to check that the node is still reachable.</summary>
    internal TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets the maximum number of commands in flight. Additional callers wait until there is space. The default is 8,192, which a server
    /// processes in a few milliseconds.
    /// </summary>
    internal int MaxPendingCommands { get; init; } = 8192;

    /// <summary>
    /// Gets the commands to run after HELLO and AUTH on every connection attempt, such as READONLY or SUBSCRIBE. If any of them returns an
    /// error, the attempt fails.
    /// </summary>
    internal IReadOnlyList<RedisCommand> SetupCommands { get; init; } = [];

    /// <summary>
    /// Gets the commands to run after <see cref="SetupCommands"/>. The connection still succeeds if the server doesn't support one of these
    /// commands or the user isn't permitted to run it.
    /// </summary>
    internal IReadOnlyList<RedisCommand> OptionalSetupCommands { get; init; } = [];

    /// <summary>Gets the RESP version to request. The connection falls back to RESP2 if the server doesn't support HELLO.</summary>
    internal RespVersion Protocol { get; init; } = RespVersion.Resp3;

    /// <summary>Gets the time provider that is used to measure timeouts.</summary>
    internal TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>
    /// Gets the topology name to use in logs and telemetry, or <see langword="null"/> if the node isn't part of a topology.
    /// </summary>
    internal string? TopologyName { get; init; }

    /// <summary>Gets the topology mode to report in telemetry.</summary>
    internal RedisMode? Mode { get; init; }

    /// <summary>
    /// Gets the handler for RESP3 push messages and RESP2 pub/sub messages (which arrive as arrays). The handler is called on the reader
    /// thread in the order that messages arrive, so it must not block. Use a channel to offload longer work.
    /// </summary>
    internal Action<RespValue>? PushHandler { get; init; }

    /// <summary>
    /// Gets the callback that is invoked each time the connection is established or lost. Calls are made in order. The callback must not
    /// block or throw.
    /// </summary>
    internal Action<NodeConnection, NodeConnectionState>? StateChanged { get; init; }

    /// <summary>
    /// Gets the index of the database that the setup commands select, for telemetry. The OpenTelemetry conventions don't require tracking
    /// later SELECT commands.
    /// </summary>
    internal string Database => SetupCommands.LastOrDefault(command => command is { Name: "SELECT", ArgumentCount: 1 }) is { } select
        ? Encoding.UTF8.GetString(select.Argument(0))
        : "0";

    /// <summary>Gets the upper limit for the backoff delay between connection attempts.</summary>
    internal TimeSpan MaxReconnectDelay { get; init; } = BackOff.MaxDelay;

    /// <summary>Returns the node's endpoint. The result doesn't include the password.</summary>
    public override string ToString() => Endpoint.ToString();

    internal void Validate()
    {
        Require(Endpoint.ValidationError is null, nameof(Endpoint), $"'{Endpoint}' {Endpoint.ValidationError}");
        Require(ConnectTimeout > TimeSpan.Zero, nameof(ConnectTimeout), "the value must be greater than zero");
        Require(CommandTimeout > TimeSpan.Zero, nameof(CommandTimeout), "the value must be greater than zero");
        Require(TransferTimeout > TimeSpan.Zero, nameof(TransferTimeout), "the value must be greater than zero");
        Require(HeartbeatInterval > TimeSpan.Zero, nameof(HeartbeatInterval), "the value must be greater than zero");
        Require(
            MaxPendingCommands is >= 1 and <= MaxPendingCommandsLimit,
            nameof(MaxPendingCommands),
            $"the value must be between 1 and {MaxPendingCommandsLimit}");
        Require(User is null || Password is not null, nameof(Password), "a password is required when User is set");
        if (ClientName.AsSpan().IndexOfAnyExceptInRange('!', '~') is >= 0 and var index)
        {
            var found = ClientName![index] switch
            {
                ' ' => "a space",
                '\r' or '\n' => "a line break",
                < ' ' or '\x7f' => "a control character",
                _ => "a non-ASCII character",
            };
            throw new RedisConfigurationException(
                nameof(ClientName), $"the name has {found} at position {index + 1}. Redis allows only the ASCII characters from ! to ~.");
        }
    }

    private static void Require(bool isMet, string setting, string error)
    {
        if (!isMet)
        {
            throw new RedisConfigurationException(setting, error);
        }
    }
}

/// <summary>Represents the state of a node connection.</summary>
/// <param name="IsConnected">Whether the connection is established.</param>
/// <param name="Reason">The reason that the connection was lost, or <see langword="null"/> if it is connected.</param>
internal readonly record struct NodeConnectionState(bool IsConnected, string? Reason);
