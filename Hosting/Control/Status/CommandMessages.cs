namespace RedisTopologies.Hosting.Control.Status;

/// <summary>Provides the messages for failed resource commands. Aspire has none for a command that is canceled or times out.</summary>
internal static class CommandMessages
{
    /// <summary>Adds a default error message to a failed command result that has none. Other results are returned unchanged.</summary>
    public static ExecuteCommandResult EnsureMessage(ExecuteCommandResult result, string command, IResource resource) =>
        result.Success || !string.IsNullOrWhiteSpace(result.Message)
            ? result
            : Failure(command, resource, result.Canceled ? "was canceled" : "failed", result.Canceled);

    public static ExecuteCommandResult Failure(string command, IResource resource, string outcome, bool isCanceled = false) => new()
    {
        Success = false,
        Canceled = isCanceled,
        Message = $"The command {command} on {resource.Name} {outcome} and may have partially completed. "
            + "Check the state and the console logs of the nodes before you run it again.",
    };
}
