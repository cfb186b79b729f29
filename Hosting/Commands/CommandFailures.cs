namespace RedisTopologies.Hosting.Commands;

/// <summary>
/// Ensures that every failed resource command has an error message. Aspire provides no message when a command is canceled or times out.
/// </summary>
internal static class CommandFailures
{
    /// <summary>
    /// Adds a command to a resource and converts exceptions and cancellations into failure results with a helpful message.
    /// </summary>
    public static void AddCommand<T>(
        this IResourceBuilder<T> resource,
        string name,
        string displayName,
        Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute,
        CommandOptions options)
        where T : IResource =>
        resource.WithCommand(name, displayName, context => RunAsync(name, resource.Resource, execute, context), options);

    /// <summary>
    /// Adds an alias for an existing command, unless the name is already in use. The alias is available to the CLI and to tests, but is
    /// hidden in the dashboard.
    /// </summary>
    public static void AddAlias(this IResourceBuilder<IResource> resource, string alias, string command)
    {
        var commands = resource.Resource.Annotations.OfType<ResourceCommandAnnotation>().ToArray();
        if (commands.All(existing => existing.Name != alias) && Array.Find(commands, existing => existing.Name == command) is { } original)
        {
            resource.WithCommand(alias, original.DisplayName, original.ExecuteCommand, new CommandOptions
            {
                Description = original.DisplayDescription,
                IconName = original.IconName,
                UpdateState = original.UpdateState,
                Visibility = ResourceCommandVisibility.Api,
            });
        }
    }

    /// <summary>Adds a default error message to a failed command result that has none. Other results are returned unchanged.</summary>
    public static ExecuteCommandResult EnsureMessage(ExecuteCommandResult result, string command, IResource resource) =>
        result.Success || !string.IsNullOrWhiteSpace(result.Message)
            ? result
            : Failure(command, resource, result.Canceled ? "was canceled" : "failed", result.Canceled);

    private static async Task<ExecuteCommandResult> RunAsync(
        string command, IResource resource, Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute, ExecuteCommandContext context)
    {
        try
        {
            return EnsureMessage(await execute(context).ConfigureAwait(false), command, resource);
        }
        catch (OperationCanceledException) when (context.CancellationToken.IsCancellationRequested)
        {
            return EnsureMessage(CommandResults.Canceled(), command, resource);
        }
        catch (Exception failure)
        {
            return Failure(command, resource, failure is OperationCanceledException ? "timed out" : $"failed ({failure.Message})");
        }
    }

    private static ExecuteCommandResult Failure(string command, IResource resource, string outcome, bool isCanceled = false) => new()
    {
        Success = false,
        Canceled = isCanceled,
        Message = $"The command {command} on {resource.Name} {outcome} and may have partially completed. "
            + "Check the state and the console logs of the nodes before you run it again.",
    };
}
