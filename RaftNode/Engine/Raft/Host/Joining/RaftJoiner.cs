using RaftNode.Raft.Core.Membership;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host.Joining;

/// <summary>
/// Joins this server to a Raft group, given the client addresses of the group's nodes. Each attempt invokes its callback with an error
/// reply, or with null on success.
/// </summary>
internal sealed class RaftJoiner(RaftLifecycle lifecycle, BackgroundWork requests, RaftContext context)
{
    private const string SupersededError = "ERR this request was superseded by a later RAFT.CLUSTER JOIN. "
        + "If the later request is for a different group, use RAFT.NODE REMOVE to remove this server from the first group";

    private CancellationTokenSource? _attempt;

    public bool IsInProgress => _attempt is not null;

    private TimeSpan JoinTimeout => TimeSpan.FromMilliseconds(context.Settings.JoinMilliseconds);

    /// <summary>
    /// Sends a request to join the Raft group. Any earlier attempt is canceled, because its addresses may have been wrong.
    /// </summary>
    public void Join(IReadOnlyList<HostAndPort> addresses, Action<string?> done)
    {
        var own = lifecycle.Endpoints;
        string[] command = ["RAFT.NODE", "ADD", $"{context.Settings.Id}", own.Peer.ToString(), own.Client.ToString()];
        var request = new PeerRequest<JoinReply>(
            own.Credentials, command, JoinReply.Read) { RequiresSamePassword = true, Tls = own.RequestTls };
        _attempt?.Cancel();
        var attempt = _attempt = CancellationTokenSource.CreateLinkedTokenSource(lifecycle.Stopping);
        requests.BeginRequest(() => request.SendAsync(addresses, JoinTimeout, context.Logger.JoinFailed, attempt.Token), result =>
        {
            attempt.Dispose();
            if (attempt != _attempt)
            {
                done(SupersededError);
                return;
            }

            _attempt = null;
            done(result.Reply is { } joined ? lifecycle.Join(joined) : FormatError(result.Error));
        });
    }

    /// <summary>
    /// Reconnects to the Raft group after all node addresses have changed. This node announces its address so that the other nodes can
    /// connect to it.
    /// </summary>
    public void Rejoin(IReadOnlyList<HostAndPort> addresses, Action<string?> done) => lifecycle.Address.Announce(
        addresses, lifecycle.Endpoints, JoinTimeout, result => done(result.Reply is null ? FormatError(result.Error) : null));

    private static string FormatError(string? error) => $"ERR failed to connect to cluster for join{(error is null ? "" : ": ")}{error}";
}
