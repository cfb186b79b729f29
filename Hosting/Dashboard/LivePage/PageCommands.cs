using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Lists and runs the Aspire commands of the topologies and their nodes. Other resources aren't accessible.</summary>
internal sealed class PageCommands(IReadOnlyList<RunningTopology> topologies, AppHostServices services)
{
    public ApiResponse List(string name) => Find(name) is not { } resource
        ? NotFound(name)
        : ApiResponse.Ok(GetCommands(resource).Select(command => new
        {
            command.Name,
            command.DisplayName,
            Description = command.DisplayDescription,
            Confirmation = command.ConfirmationMessage,
            IsEnabled = command.State == ResourceCommandState.Enabled,
            IsRecovery = IsRecovery(resource, command),
            Arguments = command.Arguments.Select(input => new
            {
                input.Name,
                Label = input.Label ?? input.Name,
                Type = input.InputType,
                Value = input.InputType == InputType.SecretText ? null : input.Value,
                input.Required,
                Options = GetOptions(resource, command, input),
            }),
        }));

    public async Task<ApiResponse> ExecuteAsync(
        string name, string commandName, IReadOnlyDictionary<string, string?> values, CancellationToken cancellationToken)
    {
        if (Find(name) is not { } resource)
        {
            return NotFound(name);
        }

        if (GetCommands(resource).FirstOrDefault(one => one.Name == commandName) is not { State: ResourceCommandState.Enabled } command)
        {
            return ApiResponse.Error(StatusCodes.Status409Conflict, $"The command '{commandName}' isn't available on {name} right now.");
        }

        if (values.Keys.Except(command.Arguments.Select(input => input.Name)).FirstOrDefault() is { } unknown)
        {
            return ApiResponse.Error(StatusCodes.Status400BadRequest, $"The command '{commandName}' has no argument '{unknown}'.");
        }

        var arguments = new InteractionInputCollection([.. command.Arguments.Select(input => WithValue(input, values))]);
        var result = await services.Commands.ExecuteCommandAsync(resource, commandName, arguments, cancellationToken).ConfigureAwait(false);

        // A command can repeat its message as data for the Aspire CLI, which doesn't print success messages.
        return ApiResponse.Ok(new
        {
            result.Success,
            CommandMessages.EnsureMessage(result, commandName, resource).Message,
            Details = result.Data?.Value == result.Message ? null : result.Data?.Value,
        });
    }

    private static ApiResponse NotFound(string name) =>
        ApiResponse.Error(StatusCodes.Status404NotFound, $"There is no topology or node named '{name}'.");

    /// <summary>Determines whether a command brings back a stopped or paused topology or member. Spares aren't members.</summary>
    private bool IsRecovery(IResource resource, ResourceCommandSnapshot command) =>
        command.State == ResourceCommandState.Enabled
        && (command.Name == KnownResourceCommands.StartCommand || command.Name == CommandNames.Resume)
        && topologies.Any(one => one.Resource == resource || one.Plan.Membership.Includes(resource.Name));

    /// <summary>Copies an argument, because its definition is shared by all invocations of the command.</summary>
    private static InteractionInput WithValue(InteractionInput input, IReadOnlyDictionary<string, string?> values) => new()
    {
        Name = input.Name,
        Label = input.Label,
        InputType = input.InputType,
        Required = input.Required,
        Options = input.Options,
        AllowCustomChoice = input.AllowCustomChoice,
        MaxLength = input.MaxLength,
        Value = values.GetValueOrDefault(input.Name) ?? input.Value,
    };

    /// <summary>Returns an argument's options. The page requests them often, so it uses the last observation of the topology.</summary>
    private IReadOnlyList<KeyValuePair<string, string>>? GetOptions(
        IResource resource, ResourceCommandSnapshot command, InteractionInput input) =>
        command.Name == OperatorCommands.ForceFailOver && topologies.FirstOrDefault(one => one.Resource == resource) is { } topology
            ? OperatorCommands.GetReplicaOptions(topology, topology.Controller.Description)
            : input.Options;

    private IResource? Find(string name) => topologies
        .SelectMany(topology => topology.Plan.Nodes.Prepend<IResource>(topology.Resource))
        .FirstOrDefault(resource => resource.Name == name);

    /// <summary>
    /// Returns the commands that the dashboard shows, except for the REPL, which needs the dashboard's terminal, and the drill, which has
    /// its own section on the page. A command that brings a node back comes first.
    /// </summary>
    private IEnumerable<ResourceCommandSnapshot> GetCommands(IResource resource) =>
        services.GetState(resource.Name) is { } state
            ? state.Commands.Where(command => command.State != ResourceCommandState.Hidden
                && command.Visibility.HasFlag(ResourceCommandVisibility.UI)
                && command.Name is not (ReplCommand.Name or DrillCommands.Run or DrillCommands.Cancel))
                .OrderByDescending(command => IsRecovery(resource, command))
            : [];
}
