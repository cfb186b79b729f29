using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.Confirming;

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

/// <summary>Represents a request from the live page to start a drill, with the actions that the user allowed.</summary>
/// <param name="Arguments">The arguments of the drill.</param>
/// <param name="Allowed">The IDs of the allowed actions, or null if the user hasn't seen the question.</param>
internal sealed record PageAnswer(DrillArguments? Arguments, string[]? Allowed = null);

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

    /// <summary>Starts a drill, or responds with its question if the request has no answer.</summary>
    public async Task<ApiResponse> StartAsync(string name, PageAnswer answer)
    {
        if (Find(name) is not { } slot)
        {
            return NotFound(name);
        }

        DrillQuestion? unanswered = null;
        try
        {
            var logger = slot.Topology.Services.ResourceLoggers.GetLogger(slot.Topology.Resource);
            _ = await slot.StartAsync((answer.Arguments ?? new()).ApplyTo, AskAsync, logger, CancellationToken.None).ConfigureAwait(false);
            return ApiResponse.Ok(new { });
        }
        catch (OperationCanceledException) when (unanswered is not null)
        {
            var actions = unanswered.Actions.Select(action => new { Id = GetId(action), action.Heading, action.Text });
            return ApiResponse.Ok(new { Question = new { Actions = actions, unanswered.Warning } });
        }
        catch (DistributedApplicationException failure)
        {
            return ApiResponse.Error(StatusCodes.Status409Conflict, failure.Message);
        }

        Task<IReadOnlySet<int>?> AskAsync(DrillQuestion question, CancellationToken cancellationToken)
        {
            if (answer.Allowed is not { } allowed)
            {
                unanswered = question;
                throw new OperationCanceledException();
            }

            // An action that has appeared since the user saw the question is denied.
            return Task.FromResult<IReadOnlySet<int>?>(
                question.Actions.Index().Where(one => allowed.Contains(GetId(one.Item))).Select(one => one.Index).ToHashSet());
        }
    }

    public ApiResponse Cancel(string name) => Find(name) is { } slot ? ApiResponse.Ok(new { WasRunning = slot.Cancel() }) : NotFound(name);

    /// <summary>Returns a short hash of an action, so that an answer with long routes still fits in a request.</summary>
    private static string GetId(ProposedAction action) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{action.Kind} {action.Name}")), 0, sizeof(long));

    private static ApiResponse NotFound(string name) =>
        ApiResponse.Error(StatusCodes.Status404NotFound, $"There is no topology named '{name}'.");

    private DrillSlot? Find(string name) => slots.FirstOrDefault(slot => slot.Topology.Name == name);
}
