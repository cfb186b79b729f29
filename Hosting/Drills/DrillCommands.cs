using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Drills.Reports;

namespace RedisTopologies.Hosting.Drills;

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
            Arguments =
            [
                Text("requests", "Requests", "Paths or .http files to send every second, separated by commas.", "api:/products, Api.http"),
                Text("scenarios", "Scenarios", "Scenarios or sets of scenarios, separated by commas.", "all"),
                Text("accept", "Accepted findings", "Findings to allow, as resource[:scenario[:cause]] or resource:exit.", "api:exit"),
                Text("max-errors", "Error budget", "The percentage of each request that may fail in a scenario.", "1%"),
                Text("max-latency", "Latency budget", "The longest time that a request may take in a scenario.", "1s"),
                Text("outage", "Outage duration", "How long Redis is down in an outage.", "15s"),
            ],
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
    public static string DescribeEffect(DrillSlot slot) => "The apps are restarted several times, and your requests really run. "
        + (slot.Topology.Plan.DrillServers.Count > 0 ? "All Redis clients use a copy of the data, which is discarded afterward."
            : slot.Topology.Plan.Directory.IsPersistent ? "The faults don't delete any keys."
            : "Keys can be evicted.");

    private static InteractionInput Text(string name, string label, string description, string placeholder) => new()
    {
        Name = name,
        Label = label,
        Description = description,
        Placeholder = placeholder,
        InputType = InputType.Text,
        MaxLength = DrillArguments.MaxLength,
    };

    private static async Task<ExecuteCommandResult> RunAsync(ExecuteCommandContext context, DrillSlot slot)
    {
        string? Get(string name) => context.Arguments.TryGetByName(name, out var input) ? input.Value : null;
        try
        {
            var arguments = new DrillArguments(
                Get("scenarios"), Get("requests"), Get("accept"), Get("max-errors"), Get("max-latency"), Get("outage"));
            var running = await slot.StartAsync(arguments.ApplyTo, context.Logger, context.CancellationToken).ConfigureAwait(false);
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
