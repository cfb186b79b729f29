using RedisLib;
using RedisLib.Routing;
using StackExchange.Redis;

namespace ApiService.Clients;

using BrokenConnection = global::StackExchange.Redis.RedisConnectionException;
using Refusal = global::StackExchange.Redis.RedisServerException;

/// <summary>Translates StackExchange.Redis exceptions into RedisLib exceptions.</summary>
internal static class StackExchangeFailures
{
    /// <summary>The suggested retry delay, roughly the duration of a fast failover.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The error message used when the client hasn't connected yet, or has dropped a connection and canceled its pending commands.
    /// </summary>
    private const string NoConnection = "StackExchange.Redis has no working connection";

    /// <summary>Translates a StackExchange.Redis exception into the equivalent RedisLib exception.</summary>
    /// <param name="failure">The exception to translate.</param>
    /// <param name="topology">The topology name.</param>
    /// <param name="command">The command name.</param>
    /// <param name="isWrite">Whether the command is a write that was passed to StackExchange.Redis.</param>
    /// <param name="node">The last node that the command was sent to.</param>
    public static RedisLib.RedisException Translate(Exception failure, string topology, string command, bool isWrite, RedisEndpoint node)
    {
        var call = $"{topology}: {command}";
        return failure switch
        {
            Refusal serverError => ReplyVerdicts.Of(command, serverError.Message) switch
            {
                ReplyVerdict.Final => new RedisLib.RedisServerException(serverError.Message.Split(' ')[0], serverError.Message, node),
                var outcome => Unavailable(serverError, call, isWrite && outcome == ReplyVerdict.OutcomeUnknown, node),
            },
            BrokenConnection connectionError => Unavailable(connectionError, call, isWrite && MayHaveBeenSent(connectionError), node),
            RedisTimeoutException timeout => Unavailable(timeout, call, isWrite && MayHaveBeenSent(timeout.Commandstatus), node),
            TimeoutException or OperationCanceledException => Unavailable(new TimeoutException(NoConnection), call, isWrite, node),

            // When the client disconnects from an unresponsive server, pending commands fail with whatever exception the read loop threw.
            _ => Unavailable(failure, call, isWrite, node),
        };
    }

    /// <summary>
    /// Determines whether a command may have been sent before the connection failed. A command that was in flight has an unknown status,
    /// and one that failed to get a connection was never sent.
    /// </summary>
    private static bool MayHaveBeenSent(BrokenConnection connectionError) =>
        connectionError.FailureType is not (ConnectionFailureType.UnableToConnect
            or ConnectionFailureType.UnableToResolvePhysicalConnection)
        && MayHaveBeenSent(connectionError.CommandStatus);

    private static bool MayHaveBeenSent(CommandStatus status) =>
        status is not (CommandStatus.WaitingToBeSent or CommandStatus.WaitingInBacklog);

    private static RedisUnavailableException Unavailable(Exception failure, string call, bool mayHaveBeenApplied, RedisEndpoint node)
    {
        var advice = mayHaveBeenApplied
            ? "The command may have been applied. Read the key before retrying the write."
            : "Try again in a second. If the error persists, check that the node is running and reachable.";
        var cause = new RedisLib.RedisConnectionException(GetReason(failure), node, mayHaveBeenApplied, failure);
        return new($"{call} did not complete: {node}: {cause.Message}. {advice}", RetryAfter, mayHaveBeenApplied, cause);
    }

    /// <summary>Returns a short description of an exception and its root cause, such as a rejected password.</summary>
    public static string GetReason(Exception failure) => failure.GetBaseException() is var cause && cause == failure
        ? FirstClause(failure)
        : $"{FirstClause(failure)} ({FirstClause(cause)})";

    /// <summary>
    /// Returns the first clause of an exception message, omitting the diagnostic counters and advice that StackExchange.Redis appends.
    /// </summary>
    private static string FirstClause(Exception failure) =>
        failure.Message.Split([", ", "; ", ". ", " ("], 2, StringSplitOptions.None)[0].TrimEnd('.');
}
