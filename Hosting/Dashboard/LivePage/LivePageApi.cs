using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Routes the authenticated requests of the live page.</summary>
[SuppressMessage("Usage", "CA2213", Justification = "The token source has no timer, and requests can still read it during shutdown.")]
internal sealed class LivePageApi : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly PageCommands _commands;
    private readonly StateFeed _feed;
    private readonly ExperimentSlot _experiments;
    private readonly PageDrills _drills;

    public LivePageApi(IReadOnlyList<RunningTopology> topologies, IReadOnlyList<DrillSlot> drills, AppHostServices services)
    {
        _commands = new PageCommands(topologies, services);
        _drills = new PageDrills(drills);
        _feed = new StateFeed(topologies, _drills, services.Time);

        // A single server can never take part in an experiment, so it doesn't count as skipped next to topologies that can.
        RunningTopology[] replicated =
            [.. topologies.Where(one => one.Resource is not { IsResizable: false, DeclaredShape.DataNodes: 1 })];
        _experiments = new ExperimentSlot(replicated.Length > 0 ? replicated : topologies, services.Time, () => _feed.Streams > 0);
    }

    public async Task HandleAsync(HttpContext context)
    {
        ApiResponse? response;
        try
        {
            response = await RouteAsync(context, context.Request.Method, context.Request.Path.Value?.Split('/')).ConfigureAwait(false);
        }
        catch (JsonException)
        {
            response = ApiResponse.Error(StatusCodes.Status400BadRequest, "The request body isn't the JSON that this route expects.");
        }
        catch (BadHttpRequestException failure)
        {
            response = ApiResponse.Error(failure.StatusCode, failure.Message);
        }
        catch (Exception failure) when (failure is not OperationCanceledException && !context.Response.HasStarted)
        {
            response = ApiResponse.Error(StatusCodes.Status500InternalServerError, $"The request failed: {failure.Message}");
        }

        await (response?.WriteAsync(context) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _experiments.Completion.ConfigureAwait(false);
    }

    private static async Task<T> ReadAsync<T>(HttpContext context) =>
        await JsonSerializer.DeserializeAsync<T>(context.Request.Body, ApiResponse.Json, context.RequestAborted).ConfigureAwait(false)
        ?? throw new JsonException();

    /// <summary>Handles a request. Returns null if the response has already been written.</summary>
    private async Task<ApiResponse?> RouteAsync(HttpContext context, string method, string[]? path) => (method, path) switch
    {
        ("GET", ["", "api", "state"]) => await _feed.StreamAsync(context, _experiments, _stopping.Token).ConfigureAwait(false),
        ("POST", ["", "api", "experiment"]) =>
            _experiments.Start(await ReadAsync<ExperimentPlan>(context).ConfigureAwait(false), _stopping.Token),
        ("DELETE", ["", "api", "experiment"]) => _experiments.Cancel(),
        ("POST", ["", "api", "drills", var name]) =>
            await _drills.StartAsync(name, new(await ReadAsync<DrillArguments>(context).ConfigureAwait(false))).ConfigureAwait(false),
        ("POST", ["", "api", "drills", var name, "answer"]) =>
            await _drills.StartAsync(name, await ReadAsync<PageAnswer>(context).ConfigureAwait(false)).ConfigureAwait(false),
        ("DELETE", ["", "api", "drills", var name]) => _drills.Cancel(name),
        ("GET", ["", "api", "resources", var resource, "commands"]) => _commands.List(resource),

        // Closing the page doesn't cancel a command, because that could leave a failover half done.
        ("POST", ["", "api", "resources", var resource, "commands", var command]) => await _commands.ExecuteAsync(
            resource, command, await ReadAsync<Dictionary<string, string?>>(context).ConfigureAwait(false), _stopping.Token)
            .ConfigureAwait(false),
        _ => ApiResponse.Error(StatusCodes.Status404NotFound, "There is no such route."),
    };
}
