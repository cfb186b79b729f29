using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Describes an Aspire command to run on every node that is in a matching state.</summary>
/// <param name="Command">The name of the Aspire command.</param>
/// <param name="Applies">
/// Returns whether the command applies to a node in the given state. Other nodes are skipped and not waited for.
/// </param>
/// <param name="Outcomes">The states that indicate that the command has completed on a node.</param>
/// <param name="Timeout">The overall timeout for all nodes.</param>
internal sealed record NodeStep(string Command, Func<string?, bool> Applies, IReadOnlyList<string> Outcomes, TimeSpan Timeout)
{
    /// <summary>
    /// The step that stops nodes. Its timeout covers the container engine's 10-second grace period, plus a margin for a busy engine.
    /// </summary>
    public static readonly NodeStep Stop = new(
        KnownResourceCommands.StopCommand, IsActive, KnownResourceStates.TerminalStates, TimeSpan.FromSeconds(30));

    /// <summary>The step that starts nodes. Its timeout is long because a container image may have to be pulled first.</summary>
    public static readonly NodeStep Start = new(
        KnownResourceCommands.StartCommand,
        state => !IsActive(state),
        [KnownResourceStates.Running, .. KnownResourceStates.TerminalStates],
        TimeSpan.FromMinutes(5));

    /// <summary>
    /// Runs the command on each node that needs it, and waits until those nodes have changed state. Returns the first failure, or null on
    /// success.
    /// </summary>
    public async Task<ExecuteCommandResult?> RunAsync(
        AppHostServices services, IEnumerable<IRedisNodeResource> nodes, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Timeout);
        var results = await Task.WhenAll(nodes.Select(node => RunAsync(services, node, timeout.Token, cancellationToken)))
            .ConfigureAwait(false);
        return results.FirstOrDefault(result => !result.Success);
    }

    private async Task<ExecuteCommandResult> RunAsync(
        AppHostServices services, IRedisNodeResource node, CancellationToken timeout, CancellationToken canceled)
    {
        var notifications = services.Notifications;
        try
        {
            var current = await notifications.WaitForResourceAsync(node.Name, _ => true, timeout).ConfigureAwait(false);
            if (!Applies(current.Snapshot.State?.Text))
            {
                return CommandResults.Success();
            }

            var result = await services.Commands.ExecuteCommandAsync(node, Command, timeout).ConfigureAwait(false);
            if (result.Success)
            {
                await notifications.WaitForResourceAsync(node.Name, update => IsOutcome(current.Snapshot, update.Snapshot), timeout)
                    .ConfigureAwait(false);
            }

            // A cancellation inside the node's command only sets the Canceled flag, without a message that names the command.
            canceled.ThrowIfCancellationRequested();
            return result.Canceled ? NoEffect(node) : CommandMessages.EnsureMessage(result, Command, node);
        }
        catch (OperationCanceledException) when (!canceled.IsCancellationRequested)
        {
            return NoEffect(node);
        }
    }

    /// <summary>Determines whether a snapshot shows that the command has completed.</summary>
    /// <remarks>The exit of a node's previous run can be reported again after a start. Its start time identifies it.</remarks>
    internal bool IsOutcome(CustomResourceSnapshot before, CustomResourceSnapshot after)
    {
        var state = after.State?.Text;
        var isPreviousExit = !IsActive(before.State?.Text) && state == before.State?.Text && state != KnownResourceStates.FailedToStart
            && before.StartTimeStamp is not null && after.StartTimeStamp == before.StartTimeStamp;
        return Outcomes.Contains(state, StringComparer.OrdinalIgnoreCase) && !isPreviousExit;
    }

    private ExecuteCommandResult NoEffect(IRedisNodeResource node) => CommandResults.Failure(
        $"The command {Command} had no effect on {node.Name} within {Timeout.TotalSeconds} s. Check the node's console log.");

    private static bool IsActive(string? state) =>
        state is not null && !KnownResourceStates.TerminalStates.Contains(state) && state != KnownResourceStates.NotStarted;
}
