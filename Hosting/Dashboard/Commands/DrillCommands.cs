using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.Reports;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Adds the commands that run and cancel a drill.</summary>
internal static class DrillCommands
{
    public const string Run = "drill";
    public const string Cancel = "cancel-drill";

    public static void Add(IDistributedApplicationBuilder application, DrillSlot slot)
    {
        var topology = slot.Topology;
        if (!topology.Resource.Settings.FaultInjection)
        {
            return;
        }

        var builder = application.CreateResourceBuilder(topology.Resource);
        builder.AddCommand(Run, "Run drill", context => RunAsync(context, slot), new CommandOptions
        {
            Description = $"Takes the apps that use {topology.Name} through Redis failures, and reports what their users see "
                + "and what doesn't recover. " + DescribeEffect(slot),
            IconName = "Beaker",
            IsHighlighted = true,
            Arguments = [.. DrillArguments.Inputs.Select(CreateInput)],
            UpdateState = context => slot.IsRunning ? ResourceCommandState.Disabled : TopologyCommands.WhenServing(context),
        });
        builder.AddCommand(
            Cancel,
            "Cancel drill",
            _ => Task.FromResult(CommandResults.Success(slot.Cancel() ? "The drill is restoring the apps" : "No drill is running")),
            new CommandOptions
            {
                Description = "Ends the drill, and restarts the apps.",
                IconName = "DismissCircle",
                IsHighlighted = true,
                UpdateState = _ => slot.IsRunning ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
            });
    }

    /// <summary>Returns sentences that tell the user what a drill does to the apps and the data.</summary>
    public static string DescribeEffect(DrillSlot slot) => "The apps are restarted several times and receive real requests. "
        + (slot.Topology.Plan.DrillServers.Count > 0 ? "All Redis clients use a copy of the data, which is discarded afterward."
            : slot.Topology.Plan.Directory.IsPersistent ? "The faults don't delete any keys."
            : "Keys can be evicted.");

    private static InteractionInput CreateInput(DrillInput input) => new()
    {
        Name = input.Name,
        Label = input.Label,
        Description = input.Description,
        Placeholder = input.Example,
        InputType = input.IsSwitch ? InputType.Boolean : InputType.Text,
        MaxLength = DrillArguments.MaxLength,
    };

    private static async Task<ExecuteCommandResult> RunAsync(ExecuteCommandContext context, DrillSlot slot)
    {
        // The dashboard submits every check box, so a cleared one mustn't override the AppHost's options.
        string? Get(string name) => context.Arguments.TryGetByName(name, out var input)
            && !(input.InputType == InputType.Boolean && bool.FalseString.Equals(input.Value, StringComparison.OrdinalIgnoreCase))
                ? input.Value
                : null;
        try
        {
            var arguments = DrillArguments.Read(Get);
            var prompt = DashboardPrompt.Create(context.Services);
            var running = await slot.StartAsync(arguments.ApplyTo, prompt, context.Logger, context.CancellationToken).ConfigureAwait(false);
            var report = await running.ConfigureAwait(false);

            // The Aspire CLI prints the message only if the command fails.
            var text = report.Outcome == DrillOutcome.Passed ? report.ToString() : ReportText.WriteDetails(report);
            return new()
            {
                Success = report.Outcome == DrillOutcome.Passed,
                Message = report.Summary,
                Data = new() { Value = text, Format = CommandResultFormat.Text, DisplayImmediately = true },
            };
        }
        catch (DistributedApplicationException failure)
        {
            return CommandResults.Failure(failure.Message);
        }
    }
}
