namespace RedisTopologies.Hosting.Commands;

/// <summary>Gives every failure of a command a message. Aspire has none for a command that is cancelled or runs into a timeout.</summary>
internal static class CommandFailures
{
    /// <summary>Adds a command whose failures say what happened and what to do.</summary>
    public static void AddCommand<T>(
        this IResourceBuilder<T> resource,
        string name,
        string displayName,
        Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute,
        CommandOptions options)
        where T : IResource =>
        resource.WithCommand(name, displayName, context => RunAsync(name, resource.Resource, execute, context), options);

    /// <summary>Adds a second name for a command, unless the name is taken. The CLI and tests can use it; the dashboard hides it.</summary>
    public static void AddAlias(this IResourceBuilder<IResource> resource, string alias, string command)
    {
        var commands = resource.Resource.Annotations.OfType<ResourceCommandAnnotation>().ToArray();
        if (commands.All(one => one.Name != alias) && Array.Find(commands, one => one.Name == command) is { } original)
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

    /// <summary>The result, with a message where it is a failure that has none.</summary>
    public static ExecuteCommandResult Explain(ExecuteCommandResult result, string command, IResource resource) =>
        result.Success || !string.IsNullOrWhiteSpace(result.Message)
            ? result
            : Failure(command, resource, result.Canceled ? "was cancelled" : "failed", result.Canceled);

    private static async Task<ExecuteCommandResult> RunAsync(
        string command, IResource resource, Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute, ExecuteCommandContext context)
    {
        try
        {
            return Explain(await execute(context).ConfigureAwait(false), command, resource);
        }
        catch (OperationCanceledException) when (context.CancellationToken.IsCancellationRequested)
        {
            return Explain(CommandResults.Canceled(), command, resource);
        }
        catch (Exception failure)
        {
            return Failure(command, resource, failure is OperationCanceledException ? "timed out" : $"failed ({failure.Message})");
        }
    }

    private static ExecuteCommandResult Failure(string command, IResource resource, string outcome, bool isCancelled = false) => new()
    {
        Success = false,
        Canceled = isCancelled,
        Message = $"The command {command} on {resource.Name} {outcome}, and may be partly done. "
            + "Check the state and the console logs of the nodes before you run it again.",
    };
}
