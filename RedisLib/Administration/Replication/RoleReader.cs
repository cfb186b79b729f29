using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>
/// Queries data nodes for their roles, using the first of <c>ROLE</c>, <c>INFO</c>, and <c>HELLO</c> that the user is allowed to run.
/// Managed services and ACL rules often block the first two.
/// </summary>
/// <param name="topology">The topology name, for logging.</param>
/// <param name="logger">The logger, which receives one message for each blocked command.</param>
internal sealed class RoleReader(string topology, ILogger logger)
{
    /// <summary>
    /// The commands that report a node's role, in order of preference. The last one, <c>HELLO</c>, can't be denied by an ACL.
    /// </summary>
    private static readonly RoleQuery[] Queries =
    [
        new(RoleReply.Command, RoleReply.Parse, "using INFO replication instead"),
        new(
            RedisCommand.Create("INFO", "replication"),
            reply => RoleReply.ParseInfo(reply.AsString()),
            "disconnected or resynchronizing replicas can't be detected"),
        new(RedisCommand.Create("HELLO", (int)RespVersion.Resp3), RoleReply.ParseHello, "the node's role can't be determined"),
    ];

    /// <summary>For each node, the index in <see cref="Queries"/> of the first command that the node has not rejected.</summary>
    private readonly ConcurrentDictionary<RedisEndpoint, int> _queryIndexes = new();

    private readonly ConcurrentDictionary<string, bool> _loggedCommands = new(StringComparer.Ordinal);

    /// <summary>
    /// Queries the roles of data nodes in parallel. <c>ROLE</c> doesn't report the offset of a disconnected replica, so those offsets are
    /// read in a second step.
    /// </summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="timeout">The timeout for each node.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<DataNodeReport[]> ReadAsync(IEnumerable<NodeConnection> nodes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var connections = nodes.ToArray();
        var reports = await NodeQuery.RunAsync(connections, (node, limit) => QueryAsync(node, timeout, limit), timeout, cancellationToken)
            .ConfigureAwait(false);
        var copies = await StaleCopy.ReadAsync(
            connections.Where((_, index) => reports[index].Role is { IsDisconnected: true }),
            node => LogCommandDenied(node, "INFO", "replicas that are disconnected from their master won't be used for reads"),
            timeout,
            cancellationToken).ConfigureAwait(false);
        return [.. reports.Select(report => copies.TryGetValue(report.Endpoint, out var copy)
            ? report with { Role = report.Role! with { Offset = copy.Offset }, Copy = copy }
            : report)];
    }

    /// <summary>Logs that the user is not allowed to run a command. Each command is logged only once.</summary>
    /// <param name="node">The node that rejected the command.</param>
    /// <param name="command">The command name.</param>
    /// <param name="consequence">A description of what doesn't work without the command.</param>
    public void LogCommandDenied(RedisEndpoint node, string command, string consequence)
    {
        if (_loggedCommands.TryAdd(command, true))
        {
            logger.CommandWithheld(topology, node, command, consequence);
        }
    }

    /// <summary>Queries the role of a single node, without reading the offset of a disconnected replica.</summary>
    /// <param name="node">The node to query.</param>
    /// <param name="timeout">The timeout to report in the error message.</param>
    /// <param name="limit">A token that is canceled when the timeout elapses.</param>
    public async Task<DataNodeReport> QueryAsync(NodeConnection node, TimeSpan timeout, CancellationToken limit)
    {
        for (var index = _queryIndexes.GetValueOrDefault(node.Endpoint); index < Queries.Length; index++)
        {
            var query = Queries[index];
            var response = await NodeQuery.QueryAsync(node, [query.Command], timeout, limit).ConfigureAwait(false);
            if (response.Error is null && query.Parse(response.Replies[0]) is { } role)
            {
                return new DataNodeReport(node.Endpoint, role, null);
            }

            if (response is { Error: not null, Replies: [var error, ..] } && error.ErrorCode is "NOPERM" or "NOPROTO" or "ERR")
            {
                LogCommandDenied(node.Endpoint, query.Command.Name, query.Consequence);
            }
            else if (response.Error is not null)
            {
                return new DataNodeReport(node.Endpoint, null, response.Error);
            }

            _queryIndexes[node.Endpoint] = index + 1;
        }

        // Permissions can be granted at any time, so start the next query from the first command again.
        _queryIndexes.TryRemove(node.Endpoint, out _);
        return new DataNodeReport(
            node.Endpoint, null, $"{node.Endpoint}: role unknown. Allow this user to run ROLE or INFO") { IsRoleDenied = true };
    }

    /// <summary>Describes a command that reports a node's role.</summary>
    /// <param name="Command">The command to send.</param>
    /// <param name="Parse">Parses the reply, returning null if it doesn't contain a role.</param>
    /// <param name="Consequence">A description of the consequence if a node rejects the command.</param>
    private sealed record RoleQuery(RedisCommand Command, Func<RespValue, RoleReply?> Parse, string Consequence);
}
