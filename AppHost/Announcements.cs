using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Hosting;

namespace AppHost;

/// <summary>Prints the address of the API, the moment when everything is healthy, and the start of the shutdown.</summary>
internal sealed class Announcements(
    DistributedApplicationModel model,
    ResourceNotificationService notifications,
    ResourceLoggerService logs,
    IHostApplicationLifetime lifetime) : BackgroundService
{
    /// <summary>The time in which the console log of a program that has ended arrives here.</summary>
    private static readonly TimeSpan LogPatience = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Set by <c>./run</c>, in milliseconds of Unix time: it builds first and then becomes the AppHost, so that the process
    /// itself is older than the AppHost.
    /// </summary>
    private const string StartVariable = "APPHOST_STARTED_AT";

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        lifetime.ApplicationStopping.Register(() => Terminal.Say("Shutting down"));
        return base.StartAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var byProblem = model.Resources.OfType<RedisTopologyResource>()
            .ToLookup(topology => topology.StartProblem, topology => topology.Name, StringComparer.Ordinal);
        var topologies = byProblem[null];
        var projects = model.Resources.OfType<ProjectResource>().ToArray();
        foreach (var project in projects)
        {
            _ = TellOfEndAsync(project, stoppingToken);
        }

        await Task.WhenAll(topologies.Concat(projects.Select(project => project.Name)).Select(name =>
            notifications.WaitForResourceHealthyAsync(name, WaitBehavior.WaitOnResourceUnavailable, stoppingToken)));
        var elapsed = TimeProvider.System.GetUtcNow() - Start();
        foreach (var names in byProblem.Where(names => names.Key is not null))
        {
            Terminal.Say($"Not started: {string.Join(", ", names)}. {names.Key}.");
        }

        foreach (var project in projects)
        {
            Terminal.Say($"API: {project.GetEndpoint("http").Url}");
        }

        Terminal.Say($"Ready: {string.Join(", ", topologies)} ({elapsed.TotalSeconds:0.0} s from start)");
    }

    /// <summary>A program that cannot start is never healthy. The reason is in its console log, which only the dashboard shows.</summary>
    private async Task TellOfEndAsync(ProjectResource project, CancellationToken cancellationToken)
    {
        await notifications.WaitForResourceAsync(project.Name, KnownResourceStates.TerminalStates, cancellationToken);
        if (!cancellationToken.IsCancellationRequested)
        {
            Terminal.Complain($"{project.Name} has ended. {await LastErrorAsync(project) ?? "Its console log in the dashboard says why."}");
        }
    }

    private async Task<string?> LastErrorAsync(ProjectResource project)
    {
        string? last = null;
        using var patience = new CancellationTokenSource(LogPatience);
        try
        {
            await foreach (var lines in logs.WatchAsync(project).WithCancellation(patience.Token))
            {
                last = lines.LastOrDefault(line => line.IsErrorMessage && line.Content.Length > 0).Content ?? last;
            }
        }
        catch (OperationCanceledException)
        {
            // No further lines will come.
        }

        // A console log begins each line with its time.
        return last?.Split(' ', 2) is [var time, var text] && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out _)
            ? text
            : last;
    }

    private static DateTimeOffset Start()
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
