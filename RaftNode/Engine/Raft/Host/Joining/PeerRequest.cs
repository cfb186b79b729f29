using System.Globalization;
using System.Security.Authentication;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Joining;

/// <summary>Represents a Raft group's reply to a successful join request.</summary>
/// <param name="Id">The node ID assigned to the joining server.</param>
/// <param name="ClusterId">The ID of the Raft group.</param>
/// <param name="Members">The membership, including the joining server.</param>
internal sealed record JoinReply(ulong Id, UInt128 ClusterId, MemberSet Members)
{
    /// <summary>Parses the reply to <c>RAFT.NODE ADD</c>. Returns null if the reply has an unexpected format.</summary>
    public static JoinReply? Read(RespValue reply) => reply.Type == RespType.Array && reply.AsArray() is [var id, var cluster, var members]
        ? new JoinReply(
            (ulong)id.AsInt64(),
            UInt128.Parse(cluster.AsString(), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            MemberSetCodec.Decode(members.AsBytes()))
        : null;
}

/// <summary>The result of a request to a Raft group: either the reply, or an error that includes the last address tried.</summary>
internal readonly record struct PeerResult<T>(T? Reply, string? Error)
    where T : class;

/// <summary>Sends a command to a Raft group through the client ports of its nodes, following MOVED redirections.</summary>
internal sealed class PeerRequest<T>(Credentials credentials, string[] command, Func<RespValue, T?> read)
    where T : class
{
    /// <summary>The delay between attempts, which gives an election time to complete.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The timeout for a reply from one node. It is capped at half the overall timeout, so that at least one attempt fails with a specific
    /// error.
    /// </summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of consecutive redirections. A longer chain is assumed to be a loop.</summary>
    private const int MaxRedirections = 16;

    /// <summary>
    /// Gets the connection timeout. It starts short, because a redirection can point to a node's old address, and it doubles after each
    /// failure to allow for slow networks.
    /// </summary>
    public TimeSpan ConnectTimeout { get; private set; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Gets a value indicating whether the request fails if this server has a password and the Raft group doesn't. The check uses AUTH,
    /// because HELLO accepts any password in that case.
    /// </summary>
    public bool RequiresSamePassword { get; init; }

    /// <summary>Gets the TLS configuration for connections, or null to use plaintext.</summary>
    public TlsConfiguration? Tls { get; init; }

    /// <summary>Tries each address in turn until one succeeds, all of them return permanent errors, or the timeout expires.</summary>
    public async Task<PeerResult<T>> SendAsync(
        IReadOnlyList<HostAndPort> addresses, TimeSpan limit, Action<string, string> failed, CancellationToken cancellation)
    {
        using var overall = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        overall.CancelAfter(limit);
        var timeout = limit / 2 < ReplyTimeout ? limit / 2 : ReplyTimeout;
        string? last = null;
        try
        {
            // Give up only when every address returns a permanent error, because a single address may belong to an unrelated server.
            for (int i = 0, rejections = 0; rejections < addresses.Count; i++)
            {
                var address = addresses[i % addresses.Count];
                for (var redirections = 0; redirections < MaxRedirections; redirections++)
                {
                    var (result, redirect, problem) = await SendAsync(address, timeout, overall.Token).ConfigureAwait(false);
                    if (result is not null)
                    {
                        return new(result, null);
                    }

                    failed(address.ToString(), problem);
                    last = $"{address}: {problem}";
                    rejections = JoinErrors.IsPermanent(problem) ? rejections + 1 : redirect is null ? 0 : rejections;
                    if (redirect is not { } next)
                    {
                        break;
                    }

                    address = next;
                }

                await Task.Delay(RetryDelay, overall.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            // The request timed out or was canceled. Return the last error.
        }

        return new(null, last);
    }

    private async Task<(T? Value, HostAndPort? Redirect, string Error)> SendAsync(
        HostAndPort address, TimeSpan timeout, CancellationToken cancellation)
    {
        var stepTimeout = ConnectTimeout < timeout ? ConnectTimeout : timeout;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            using var client = new PeerClient();
            deadline.CancelAfter(stepTimeout);
            await client.ConnectAsync(address, Tls, stepTimeout, deadline.Token).ConfigureAwait(false);
            if (await AuthenticateAsync(client, deadline.Token).ConfigureAwait(false) is { IsError: true } error)
            {
                var setting = credentials.User == Credentials.DefaultUser ? "requirepass" : "the ACL user set by raft.user";
                return (null, null, $"{error.AsString()} ({setting} must be the same on all nodes)");
            }

            deadline.CancelAfter(stepTimeout = timeout);
            var reply = await client.SendAsync(command, deadline.Token).ConfigureAwait(false);
            return reply.IsError
                ? (null, ParseRedirect(reply.AsString()), reply.AsString())
                : (read(reply), null, "the server sent an unexpected reply and may not be a Raft node");
        }
        catch (Exception exception) when (exception is EndOfStreamException or RespProtocolException)
        {
            return (null, null, "the address did not respond like a Redis server. Specify the node's client port, not raft.port. "
                + "To connect to a tls-port, set tls-cluster yes on this server and use a certificate that the node trusts");
        }
        catch (AuthenticationException failure) when (!cancellation.IsCancellationRequested)
        {
            ConnectTimeout = timeout;
            var cause = failure.InnerException is OperationCanceledException ? failure : failure.GetBaseException();
            return (null, null, $"TLS has failed: {cause.Message} (the address must be a node's tls-port)");
        }
        catch (Exception exception)
        {
            // Report every failure as a result. An exception would leave the caller waiting, because nothing observes this task.
            cancellation.ThrowIfCancellationRequested();
            ConnectTimeout = ConnectTimeout < timeout ? 2 * ConnectTimeout : timeout;
            var reason = exception is OperationCanceledException
                ? $"no reply within {stepTimeout.TotalMilliseconds:F0} ms"
                : exception.Message;
            return (null, null, reason);
        }
    }

    /// <summary>Authenticates a new connection and returns the last reply. Falls back to <c>AUTH</c> if <c>HELLO</c> is disabled.</summary>
    private async Task<RespValue> AuthenticateAsync(PeerClient client, CancellationToken cancellation)
    {
        var (user, password) = credentials;
        var isDefault = user == Credentials.DefaultUser;
        string[] auth = password.Length > 0 || !isDefault ? ["AUTH", user, password] : [];
        var reply = await client.SendAsync(["HELLO", "3", .. auth], cancellation).ConfigureAwait(false);
        if (reply.IsError && reply.AsString().StartsWith("ERR unknown command", StringComparison.Ordinal))
        {
            reply = auth.Length == 0 ? RespValue.Null : await client.SendAsync(auth, cancellation).ConfigureAwait(false);
        }

        return !reply.IsError && RequiresSamePassword && isDefault && password.Length > 0
            ? await client.SendAsync(["AUTH", password], cancellation).ConfigureAwait(false)
            : reply;
    }

    /// <summary>Parses the target address from a <c>MOVED slot host:port</c> error. Returns null for any other error.</summary>
    private static HostAndPort? ParseRedirect(string error) =>
        error.Split(' ') is ["MOVED", _, var address] ? HostAndPort.Parse(address) : null;
}
