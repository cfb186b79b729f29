using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Hosting;

namespace AppHost.Terminal;

/// <summary>
/// Prints status messages to the terminal: the URLs of the API and the live page, a message when all resources are healthy, and a
/// message when shutdown begins.
/// </summary>
internal sealed class StatusReporter(
    DistributedApplicationModel model,
    ResourceNotificationService notifications,
    ResourceLoggerService logs,
    IHostApplicationLifetime lifetime) : BackgroundService
{
    /// <summary>The time to wait for the remaining console output of a process that has exited.</summary>
    private static readonly TimeSpan LogTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The environment variable in which <c>./run</c> passes the AppHost's start time, in Unix milliseconds. The script builds first and
    /// then calls <c>exec</c>, so the process start time would include the build.
    /// </summary>
    private const string StartVariable = "APPHOST_STARTED_AT";

    /// <summary>The display name of the URL with which each topology links to the live page.</summary>
    private const string LivePageLink = "Live view";

    /// <summary>The property that a topology has while it's being drilled.</summary>
    private const string DrillProperty = "drill.progress";

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStopping.Register(() => Output.WriteLine("Shutting down"));
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var byError = model.Resources.OfType<RedisTopologyResource>()
            .ToLookup(topology => topology.StartProblem, topology => topology.Name, StringComparer.Ordinal);

        // The storefronts' server isn't one of the API's topologies, so it doesn't delay the Ready message.
        var topologies = byError[null].Except(
            model.Resources.OfType<RedisServerResource>().Select(server => server.Name).Where(name => name == SampleSettings.Cache));
        var projects = model.Resources.OfType<ProjectResource>().Where(one => !one.HasAnnotationOfType<ExplicitStartupAnnotation>())
            .ToArray();
        foreach (var project in projects)
        {
            _ = ReportExitAsync(project, stoppingToken);
        }

        await Task.WhenAll(topologies.Concat(projects.Select(project => project.Name)).Select(name =>
            notifications.WaitForResourceHealthyAsync(name, WaitBehavior.WaitOnResourceUnavailable, stoppingToken)));
        var elapsed = TimeProvider.System.GetUtcNow() - GetStartTime();
        foreach (var names in byError.Where(names => names.Key is not null))
        {
            Output.WriteLine($"Not started: {string.Join(", ", names)}. {names.Key}.");
        }

        foreach (var project in projects)
        {
            Output.WriteLine($"API: {project.GetEndpoint("http").Url}");
        }

        if (FindLivePage() is { } livePage)
        {
            Output.WriteLine($"{LivePageLink}: {livePage}");
        }

        Output.WriteLine($"Ready: {string.Join(", ", topologies)} ({elapsed.TotalSeconds:0.0} s from start)");
    }

    /// <summary>
    /// Prints a project's last error when the project exits. Otherwise, the cause of a failed start would be visible only in the
    /// dashboard's console log.
    /// </summary>
    private async Task ReportExitAsync(ProjectResource project, CancellationToken cancellationToken)
    {
        // A drill restarts the project, and reports any crash itself.
        await notifications.WaitForResourceAsync(
            project.Name,
            change => KnownResourceStates.TerminalStates.Contains(change.Snapshot.State?.Text) && !IsDrillRunning(),
            cancellationToken);
        if (!cancellationToken.IsCancellationRequested)
        {
            Output.WriteError(
                $"{project.Name} has exited. {await GetLastErrorAsync(project) ?? "See its console log in the dashboard."}");
        }
    }

    private async Task<string?> GetLastErrorAsync(ProjectResource project)
    {
        string? last = null;
        using var timeout = new CancellationTokenSource(LogTimeout);
        try
        {
            await foreach (var lines in logs.WatchAsync(project).WithCancellation(timeout.Token))
            {
                last = lines.LastOrDefault(line => line.IsErrorMessage && line.Content.Length > 0).Content ?? last;
            }
        }
        catch (OperationCanceledException)
        {
            // The timeout elapsed, so use the lines received so far.
        }

        // Strip the timestamp that prefixes each console log line.
        return last?.Split(' ', 2) is [var time, var text] && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out _)
            ? text
            : last;
    }

    private IEnumerable<CustomResourceSnapshot> GetTopologyStates() => model.Resources.OfType<RedisTopologyResource>()
        .Select(topology => notifications.TryGetCurrentState(topology.Name, out var current) ? current.Snapshot : null)
        .OfType<CustomResourceSnapshot>();

    private bool IsDrillRunning() => GetTopologyStates().SelectMany(state => state.Properties).Any(one => one.Name == DrillProperty);

    private string? FindLivePage() => GetTopologyStates().SelectMany(state => state.Urls)
        .FirstOrDefault(url => url.DisplayProperties.DisplayName == LivePageLink)?.Url;

    private static DateTimeOffset GetStartTime()
    {
        if (long.TryParse(
            Environment.GetEnvironmentVariable(StartVariable), NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds))
        {
            return DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
        }

        using var self = Process.GetCurrentProcess();
        return new DateTimeOffset(self.StartTime);
    }
}
