using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Connections;

/// <summary>
/// Initializes a new connection before it is used: negotiates the protocol, authenticates, sets the client name, and runs the setup
/// commands. The handshake runs on the connection's dedicated thread and falls back to RESP2 if the server doesn't support HELLO.
/// </summary>
internal sealed class Handshake(
    NodeConnectionOptions options, NodeSocket socket, Deadline deadline, CancellationToken cancellationToken)
{
    /// <summary>The size of the receive buffer, in bytes. Handshake replies are small: the HELLO reply is about 200 bytes.</summary>
    private const int ReceiveBytes = 4096;

    private readonly byte[] _received = new byte[ReceiveBytes];
    private readonly List<string> _unavailableCommands = [];

    public static RedisCommand Ping { get; } = RedisCommand.Create("PING");

    public NodeSocket Socket { get; } = socket;

    public RespReader Reader { get; } = new();

    public RespVersion Protocol { get; private set; } = RespVersion.Resp2;

    public bool HasSubscribed { get; private set; }

    /// <summary>Gets a value indicating whether the server accepts trace context for distributed tracing.</summary>
    public bool SupportsTracing { get; private set; }

    /// <summary>
    /// Gets the names of the optional setup commands that the server doesn't support or that the user isn't permitted to run.
    /// </summary>
    public IReadOnlyList<string> UnavailableCommands => _unavailableCommands;

    /// <summary>Gets the bytes that were received after the last reply and haven't been parsed yet.</summary>
    public ReadOnlyMemory<byte> Unread { get; private set; }

    /// <summary>Performs the handshake.</summary>
    /// <exception cref="RedisServerException">The server rejected a handshake command.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">The connection was lost.</exception>
    /// <exception cref="RespProtocolException">The server's response isn't valid RESP.</exception>
    /// <exception cref="TimeoutException">The handshake didn't complete before the deadline.</exception>
    public void Run()
    {
        if (options.Protocol != RespVersion.Resp3 || !TryHello(options.User))
        {
            RunResp2Handshake();
        }

        foreach (var command in options.SetupCommands)
        {
            _ = ThrowIfError(Send(command));
        }

        foreach (var command in options.OptionalSetupCommands)
        {
            var reply = Send(command);
            if (UnavailableCommand.Matches(reply))
            {
                _unavailableCommands.Add(command.Name);
            }
            else
            {
                _ = ThrowIfError(reply);
            }
        }
    }

    private bool TryHello(string? user)
    {
        List<RedisArgument> arguments = [(int)RespVersion.Resp3];
        if (options.Password is not null)
        {
            arguments.AddRange(["AUTH", user ?? "default", options.Password]);
        }

        if (options.ClientName is not null)
        {
            arguments.AddRange(["SETNAME", options.ClientName]);
        }

        var reply = Send(RedisCommand.Create("HELLO", [.. arguments]));
        if (reply.IsError && IsHelloUnknown(reply))
        {
            return false;
        }

        if (reply.ErrorCode == "WRONGPASS" && options.FallbackUser is { } second && second != user)
        {
            return TryHello(second);
        }

        SupportsTracing = TraceCommand.IsSupportedBy(ThrowIfError(reply));
        Protocol = RespVersion.Resp3;
        return true;
    }

    private static bool IsHelloUnknown(RespValue error) => error.ErrorCode == "NOPROTO" || UnavailableCommand.Matches(error);

    private void RunResp2Handshake()
    {
        if (options.Password is not null)
        {
            _ = ThrowIfError(Send(options.User is null
                ? RedisCommand.Create("AUTH", options.Password)
                : RedisCommand.Create("AUTH", options.User, options.Password)));
        }

        if (options.ClientName is not null)
        {
            // Ignore errors: the connection works without a client name.
            _ = Send(RedisCommand.Create("CLIENT", "SETNAME", options.ClientName));
        }

        // Send PING to detect a missing password now rather than on the first command. LOADING and MASTERDOWN are temporary, so ignore
        // them.
        var pong = Send(Ping);
        if (pong.ErrorCode is not ("LOADING" or "MASTERDOWN") && !UnavailableCommand.Matches(pong))
        {
            _ = ThrowIfError(pong);
        }
    }

    private RespValue ThrowIfError(RespValue reply) =>
        reply.IsError ? throw new RedisServerException(reply.ErrorCode, reply.AsString(), options.Endpoint) : reply;

    private RespValue Send(RedisCommand command)
    {
        var subscription = PushMessages.GetSubscriptionKind(command);
        HasSubscribed |= subscription is not null;
        var rest = command.Wire.AsSpan();
        while (!rest.IsEmpty)
        {
            var sent = Socket.SendSome(rest);
            rest = rest[sent..];
            if (sent == 0)
            {
                Socket.WaitUntilWritable();
                CheckDeadline();
            }
        }

        RespValue reply = default;
        for (var expected = subscription is null ? 1 : command.ArgumentCount; expected > 0 && !reply.IsError; expected--)
        {
            reply = ReadReply(subscription);
        }

        return reply;
    }

    private RespValue ReadReply(string? subscription)
    {
        while (true)
        {
            var unread = Unread.Span;
            var isComplete = Reader.TryRead(ref unread, out var value);
            Unread = Unread[^unread.Length..];
            if (!isComplete)
            {
                var count = Socket.Receive(_received, deadline, cancellationToken);
                Unread = count > 0 ? _received.AsMemory(0, count) : throw new EndOfStreamException();
            }
            else if (PushMessages.IsMessage(value, Protocol, HasSubscribed, subscription))
            {
                options.PushHandler?.Invoke(value);
            }
            else
            {
                return value;
            }
        }
    }

    private void CheckDeadline()
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (deadline.HasPassed)
        {
            throw new TimeoutException();
        }
    }
}
