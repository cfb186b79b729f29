using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Drills;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Describes the drill of one topology for the page.</summary>
/// <param name="Name">The name of the topology.</param>
/// <param name="Effect">What a drill does to the apps and the data.</param>
/// <param name="Selections">The names of the sets and scenarios that can be run.</param>
/// <param name="Report">The report of the running or last drill, or null if there has been none.</param>
/// <param name="Comparison">The apps that a drill compares, or null if there are none.</param>
internal sealed record DrillView(
    string Name, string Effect, IEnumerable<string> Selections, DrillReport? Report, DrillComparison? Comparison)
{
    /// <summary>Gets the address of the last drill's trace in the dashboard, or null if there is none or a drill is running.</summary>
    public string? TraceUrl { get; init; }
}

/// <summary>Starts, cancels and shows drills. A drill continues when the page is closed, like one that a command has started.</summary>
internal sealed class PageDrills(IReadOnlyList<DrillSlot> slots)
{
    /// <summary>Returns the drills. The page selects the first one, so those with a comparison come first.</summary>
    public DrillView[] GetViews() =>
    [
        .. from slot in slots
           where slot.Topology.Resource.Settings.FaultInjection
           orderby slot.Comparison is null
           let selections = DrillScenario.Selections.Select(one => one.Key)
           select new DrillView(slot.Topology.Name, DrillCommands.DescribeEffect(slot), selections, slot.Report, slot.Comparison)
           {
               TraceUrl = slot.IsRunning ? null : slot.Topology.Controller.Telemetry.GetUrl(slot.Trace),
           },
    ];

    public async Task<ApiResponse> StartAsync(string name, DrillArguments arguments)
    {
        if (Find(name) is not { } slot)
        {
            return NotFound(name);
        }

        try
        {
            var logger = slot.Topology.Services.ResourceLoggers.GetLogger(slot.Topology.Resource);
            _ = await slot.StartAsync(arguments.ApplyTo, logger, CancellationToken.None).ConfigureAwait(false);
            return ApiResponse.Ok(new { });
        }
        catch (DistributedApplicationException failure)
        {
            return ApiResponse.Error(StatusCodes.Status409Conflict, failure.Message);
        }
    }

    public ApiResponse Cancel(string name) => Find(name) is { } slot ? ApiResponse.Ok(new { WasRunning = slot.Cancel() }) : NotFound(name);

    private static ApiResponse NotFound(string name) =>
        ApiResponse.Error(StatusCodes.Status404NotFound, $"There is no topology named '{name}'.");

    private DrillSlot? Find(string name) => slots.FirstOrDefault(slot => slot.Topology.Name == name);
}
