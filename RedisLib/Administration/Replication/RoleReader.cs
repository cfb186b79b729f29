using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Administration.Replication;

/// <summary>
/// Asks data nodes for their roles, each by the first command that it lets this user run: managed services leave out ROLE, and
/// administrators often keep it and INFO for themselves.
/// </summary>
/// <param name="topology">The name of the topology, for the log.</param>
/// <param name="logger">The log, which gets one line for each withheld command.</param>
internal sealed class RoleReader(string topology, ILogger logger)
{
    /// <summary>The best first, and last the one that no user can be denied.</summary>
    private static readonly Question[] Questions =
    [
        new(RoleReply.Command, RoleReply.Parse, "INFO replication is asked instead"),
        new(
            RedisCommand.Create("INFO", "replication"),
            reply => RoleReply.ParseInfo(reply.AsString()),
            "replicas that have lost their master, or copy it, are not distinguished from others"),
        new(RedisCommand.Create("HELLO", (int)RespVersion.Resp3), RoleReply.ParseHello, "its role is not known"),
    ];

    /// <summary>The place in <see cref="Questions"/> of the question that a node answers, by node.</summary>
    private readonly ConcurrentDictionary<RedisEndpoint, int> _answered = new();

    private readonly ConcurrentDictionary<string, bool> _told = new(StringComparer.Ordinal);

    /// <summary>
    /// Asks data nodes, all at the same time. ROLE has no offset for a replica that has lost its master, so those are asked for it in a
    /// second step.
    /// </summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="timeout">The time that each has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<DataNodeReport[]> ReadAsync(IEnumerable<NodeConnection> nodes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var asked = nodes.ToArray();
        var reports = await NodeQuery.RunAsync(asked, (node, limit) => AskAsync(node, timeout, limit), timeout, cancellationToken)
            .ConfigureAwait(false);
        var copies = await StaleCopy.ReadAsync(
            asked.Where((_, index) => reports[index].Role is { IsCutOff: true }),
            node => TellWithheld(node, "INFO", "replicas that have lost their master are not read from"),
            timeout,
            cancellationToken).ConfigureAwait(false);
        return [.. reports.Select(report => copies.TryGetValue(report.Endpoint, out var copy)
            ? report with { Role = report.Role! with { Offset = copy.Offset }, Copy = copy }
            : report)];
    }

    /// <summary>Logs once that nodes do not let this user run a command.</summary>
    /// <param name="node">The first of them.</param>
    /// <param name="command">The name of the command.</param>
    /// <param name="consequence">A description of the feature that is lost without it.</param>
    public void TellWithheld(RedisEndpoint node, string command, string consequence)
    {
        if (_told.TryAdd(command, true))
        {
            logger.CommandWithheld(topology, node, command, consequence);
        }
    }

    /// <summary>Asks one node, and not for the offset of a replica that has lost its master.</summary>
    /// <param name="node">The node.</param>
    /// <param name="timeout">The time that it has, for the text of the problem.</param>
    /// <param name="limit">Ends with that time.</param>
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

        // Rights may be given at any time, so the next look begins anew.
        _answered.TryRemove(node.Endpoint, out _);
        return new DataNodeReport(
            node.Endpoint, null, $"{node.Endpoint}: does not tell its role: let this user run ROLE or INFO") { HidesRole = true };
    }

    /// <summary>A way to ask a node for its role.</summary>
    /// <param name="Command">The command.</param>
    /// <param name="Parse">Reads the reply; null when it does not tell.</param>
    /// <param name="WithoutIt">A description of the consequence when a node withholds it.</param>
    private sealed record Question(RedisCommand Command, Func<RespValue, RoleReply?> Parse, string WithoutIt);
}
