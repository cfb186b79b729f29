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
    private static readonly Question[] Questions =
    [
        new(RoleReply.Command, RoleReply.Parse, "using INFO replication instead"),
        new(
            RedisCommand.Create("INFO", "replication"),
            reply => RoleReply.ParseInfo(reply.AsString()),
            "disconnected or resynchronizing replicas can't be detected"),
        new(RedisCommand.Create("HELLO", (int)RespVersion.Resp3), RoleReply.ParseHello, "the node's role can't be determined"),
    ];

    /// <summary>For each node, the index in <see cref="Questions"/> of the first command that the node has not rejected.</summary>
    private readonly ConcurrentDictionary<RedisEndpoint, int> _answered = new();

    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);

    /// <summary>
    /// Queries the roles of data nodes in parallel. <c>ROLE</c> doesn't report the offset of a disconnected replica, so those offsets are
    /// read in a second step.
    /// </summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="timeout">The timeout for each node.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<DataNodeReport[]> ReadAsync(IEnumerable<NodeConnection> nodes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var asked = nodes.ToArray();
        var reports = await NodeQuery.RunAsync(asked, (node, limit) => AskAsync(node, timeout, limit), timeout, cancellationToken)
            .ConfigureAwait(false);
        var copies = await StaleCopy.ReadAsync(
            asked.Where((_, index) => reports[index].Role is { IsCutOff: true }),
            node => TellWithheld(node, "INFO", "replicas that are disconnected from their master won't be used for reads"),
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
    public void TellWithheld(RedisEndpoint node, string command, string consequence)
    {
        if (_told.TryAdd(command, true))
        {
            logger.CommandWithheld(topology, node, command, consequence);
        }
    }

    /// <summary>Queries the role of a single node, without reading the offset of a disconnected replica.</summary>
    /// <param name="node">The node to query.</param>
    /// <param name="timeout">The timeout to report in the error message.</param>
    /// <param name="limit">A token that is canceled when the timeout elapses.</param>
    public async Task<DataNodeReport> AskAsync(NodeConnection node, TimeSpan timeout, CancellationToken limit)
    {
        for (var index = _answered.GetValueOrDefault(node.Endpoint); index < Questions.Length; index++)
        {
            var question = Questions[index];
            var answer = await NodeQuery.AskAsync(node, [question.Command], timeout, limit).ConfigureAwait(false);
            if (answer.Problem is null && question.Parse(answer.Replies[0]) is { } role)
            {
                return new DataNodeReport(node.Endpoint, role, null);
            }

            if (answer is { Problem: not null, Replies: [var refusal, ..] } && refusal.ErrorCode is "NOPERM" or "NOPROTO" or "ERR")
            {
                TellWithheld(node.Endpoint, question.Command.Name, question.WithoutIt);
            }
            else if (answer.Problem is not null)
            {
                return new DataNodeReport(node.Endpoint, null, answer.Problem);
            }

            _answered[node.Endpoint] = index + 1;
        }

        // Permissions can be granted at any time, so start the next query from the first command again.
        _answered.TryRemove(node.Endpoint, out _);
        return new DataNodeReport(
            node.Endpoint, null, $"{node.Endpoint}: role unknown. Allow this user to run ROLE or INFO") { HidesRole = true };
    }

    /// <summary>Describes a command that reports a node's role.</summary>
    /// <param name="Command">The command to send.</param>
    /// <param name="Parse">Parses the reply, returning null if it doesn't contain a role.</param>
    /// <param name="WithoutIt">A description of the consequence if a node rejects the command.</param>
    private sealed record Question(RedisCommand Command, Func<RespValue, RoleReply?> Parse, string WithoutIt);
}
