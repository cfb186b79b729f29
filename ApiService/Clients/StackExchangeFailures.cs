using RedisLib;
using RedisLib.Routing;
using StackExchange.Redis;

namespace ApiService.Clients;

using BrokenConnection = global::StackExchange.Redis.RedisConnectionException;
using Refusal = global::StackExchange.Redis.RedisServerException;

/// <summary>Translates the exceptions of StackExchange.Redis into those of RedisLib.</summary>
internal static class StackExchangeFailures
{
    /// <summary>About what a failover takes at best.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The message for a client that has found no server yet, or parted from one with calls on their way, which may end as cancelled.
    /// </summary>
    private const string NoConnection = "StackExchange.Redis has no connection that answers";

    /// <summary>Translates a failure into RedisLib's exception.</summary>
    /// <param name="failure">The exception of the client.</param>
    /// <param name="topology">The name of the topology.</param>
    /// <param name="command">The name of the command.</param>
    /// <param name="isWrite">Whether it is a write that the client has taken.</param>
    /// <param name="node">The node that was asked last.</param>
    public static RedisLib.RedisException Translate(Exception failure, string topology, string command, bool isWrite, RedisEndpoint node)
    {
        var call = $"{topology}: {command}";
        return failure switch
        {
            Refusal refusal => ReplyVerdicts.Of(command, refusal.Message) switch
            {
                ReplyVerdict.Final => new RedisLib.RedisServerException(refusal.Message.Split(' ')[0], refusal.Message, node),
                var verdict => Unavailable(refusal, call, isWrite && verdict == ReplyVerdict.OutcomeUnknown, node),
            },
            BrokenConnection broken => Unavailable(broken, call, isWrite && MayHaveBeenSent(broken), node),
            RedisTimeoutException late => Unavailable(late, call, isWrite && MayHaveBeenSent(late.Commandstatus), node),
            TimeoutException or OperationCanceledException => Unavailable(new TimeoutException(NoConnection), call, isWrite, node),

            // When the client parts from a silent server, calls on their way end with whatever its reader met.
            _ => Unavailable(failure, call, isWrite, node),
        };
    }

    /// <summary>A call that was on its way when the connection broke has no status; one that found no connection was not sent.</summary>
    private static bool MayHaveBeenSent(BrokenConnection broken) =>
        broken.FailureType is not (ConnectionFailureType.UnableToConnect or ConnectionFailureType.UnableToResolvePhysicalConnection)
        && MayHaveBeenSent(broken.CommandStatus);

    private static bool MayHaveBeenSent(CommandStatus status) =>
        status is not (CommandStatus.WaitingToBeSent or CommandStatus.WaitingInBacklog);

    private static RedisUnavailableException Unavailable(Exception failure, string call, bool mayHaveBeenApplied, RedisEndpoint node)
    {
        var advice = mayHaveBeenApplied
            ? "It may have been applied: read the key before you write it again."
            : "Try again in a second; if this stays, look whether that node runs and can be reached.";
        var cause = new RedisLib.RedisConnectionException(Reason(failure), node, mayHaveBeenApplied, failure);
        return new($"{call} was not answered: {node}: {cause.Message}. {advice}", RetryAfter, mayHaveBeenApplied, cause);
    }

    /// <summary>Describes the failure and any known cause, such as a refused password.</summary>
    public static string Reason(Exception failure) => failure.GetBaseException() is var cause && cause == failure
        ? FirstClause(failure)
        : $"{FirstClause(failure)} ({FirstClause(cause)})";

    /// <summary>Without the counters and the advice that follow.</summary>
    private static string FirstClause(Exception failure) =>
        failure.Message.Split([", ", "; ", ". ", " ("], 2, StringSplitOptions.None)[0].TrimEnd('.');
}
