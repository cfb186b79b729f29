using RedisLib.Resp;

namespace RedisLib.Modes.Cluster;

/// <summary>Provides all I/O and time for resharding, so that tests can replace the servers with a simulation.</summary>
internal interface IReshardNodes
{
    TimeProvider Time { get; }

    /// <summary>Gets the memory limit of the nodes' containers, or null if there is none or it isn't known.</summary>
    long? ContainerLimit => null;

    /// <summary>Gets the ACL user with which a source authenticates to a target, or null for the default user.</summary>
    string? TransferUser => null;

    /// <summary>Returns the endpoint at which a node receives keys from <c>MIGRATE</c>.</summary>
    RedisEndpoint GetTransferEndpoint(RedisEndpoint node) => node;

    /// <summary>Lets the source of a Valkey slot migration authenticate to the target.</summary>
    Task AuthorizeExportAsync(SlotMove move) => Task.CompletedTask;

    /// <summary>Queries all data nodes. The reports are in the same order as the nodes in the specification.</summary>
    /// <param name="waitForSlowNodes">Whether to wait briefly for a running node that doesn't respond at once.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    Task<ClusterNodeReport[]> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken);

    /// <summary>Sends a pipeline, and returns the replies, including errors.</summary>
    /// <remarks>A pipeline can't be canceled, because a move must not stop between two of its commands.</remarks>
    /// <param name="node">The node.</param>
    /// <param name="commands">The commands.</param>
    /// <param name="isSlow">Whether a large key can block the node for minutes.</param>
    /// <exception cref="RedisConnectionException">The node didn't respond.</exception>
    Task<IReadOnlyList<RespValue>> SendAsync(RedisEndpoint node, IReadOnlyList<RedisCommand> commands, bool isSlow = false);

    Task RunAsync(ClusterStep step, CancellationToken cancellationToken);

    Task FailOverAsync(RedisEndpoint replica, CancellationToken cancellationToken);

    Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken);
}

/// <summary>Runs the commands of a slot move, and classifies their errors.</summary>
internal static class ReshardCommands
{
    /// <summary>Creates an error that a retry wouldn't fix.</summary>
    public static RedisAdministrationException Stop(string message, Exception? cause = null) => new(message, cause) { IsPermanent = true };

    /// <summary>Returns whether a reply means that the command is renamed, disabled, or denied by an ACL.</summary>
    public static bool IsUnavailable(this RespValue reply) => reply.IsError && reply.AsString() is var text
        && (text.Contains("NOPERM", StringComparison.Ordinal)
            || text.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
            || text.Contains("unknown subcommand", StringComparison.OrdinalIgnoreCase));

    /// <summary>Creates the exception for an error reply. It's permanent if the command is unavailable or the node is full.</summary>
    public static RedisAdministrationException Reject(RedisEndpoint node, RedisCommand command, RespValue error)
    {
        var name = command.StepName;

        // The reply to an unknown command repeats its arguments, which can include a password.
        return error.IsUnavailable()
            ? Stop($"{node} doesn't allow {name} or a command that it depends on. Check rename-command and the ACL of the default user.")
            : new($"{node} rejected {name}: {error.AsString()}")
            {
                IsPermanent = error.AsString().Contains("OOM command not allowed", StringComparison.Ordinal),
            };
    }

    /// <inheritdoc cref="RunAsync(IReshardNodes, ClusterNodeReport, IEnumerable{RedisCommand})"/>
    public static async Task<RespValue> RunAsync(this IReshardNodes nodes, ClusterNodeReport node, RedisCommand command) =>
        (await nodes.RunAsync(node, [command]).ConfigureAwait(false))[0];

    /// <summary>Runs commands on a node.</summary>
    /// <exception cref="RedisException">The node rejected a command or didn't respond.</exception>
    public static async Task<IReadOnlyList<RespValue>> RunAsync(
        this IReshardNodes nodes, ClusterNodeReport node, IEnumerable<RedisCommand> commands)
    {
        RedisCommand[] batch = [.. commands];
        var replies = await nodes.SendAsync(node.Endpoint, batch).ConfigureAwait(false);
        return replies.Zip(batch).FirstOrDefault(pair => pair.First.IsError) is ({ IsError: true } error, var command)
            ? throw Reject(node.Endpoint, command, error)
            : replies;
    }

    /// <summary>Sends a command, and returns its reply, or null if the node didn't respond.</summary>
    public static async Task<RespValue?> TrySendAsync(this IReshardNodes nodes, RedisEndpoint node, RedisCommand command)
    {
        try
        {
            return (await nodes.SendAsync(node, [command]).ConfigureAwait(false))[0];
        }
        catch (RedisConnectionException)
        {
            return null;
        }
    }
}
