using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Adds commands to resources.</summary>
internal static class CommandRegistration
{
    /// <summary>
    /// Adds a command, unless the AppHost has added its own under that name. Exceptions and cancellations are converted to failure results
    /// with a helpful message.
    /// </summary>
    internal static void AddCommand<T>(
        this IResourceBuilder<T> resource,
        string name,
        string displayName,
        Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute,
        CommandOptions options)
        where T : IResource
    {
        if (Find(resource.Resource, name) is null)
        {
            resource.WithCommand(name, displayName, context => RunAsync(name, resource.Resource, execute, context), options);
        }
    }

    /// <summary>
    /// Adds an alias for an existing command, unless the name is already in use. The alias is available to the CLI and to tests, but is
    /// hidden in the dashboard.
    /// </summary>
    internal static void AddAlias(this IResourceBuilder<IResource> resource, string alias, string command)
    {
        if (Find(resource.Resource, alias) is null && Find(resource.Resource, command) is { } original)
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

    private static ResourceCommandAnnotation? Find(IResource resource, string name) =>
        resource.Annotations.OfType<ResourceCommandAnnotation>().FirstOrDefault(command => command.Name == name);

    private static async Task<ExecuteCommandResult> RunAsync(
        string command, IResource resource, Func<ExecuteCommandContext, Task<ExecuteCommandResult>> execute, ExecuteCommandContext context)
    {
        try
        {
            return CommandMessages.EnsureMessage(await execute(context).ConfigureAwait(false), command, resource);
        }
        catch (OperationCanceledException) when (context.CancellationToken.IsCancellationRequested)
        {
            return CommandMessages.EnsureMessage(CommandResults.Canceled(), command, resource);
        }
        catch (Exception failure)
        {
            return CommandMessages.Failure(
                command, resource, failure is OperationCanceledException ? "timed out" : $"failed ({failure.Message})");
        }
    }
}
