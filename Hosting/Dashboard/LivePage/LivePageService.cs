using System.Net.Sockets;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Serves the live page for the lifetime of the AppHost, and links to it from every topology in the dashboard.</summary>
internal sealed partial class LivePageService(
    RunningTopologies topologies, DrillSlots drills, AppHostServices services, DistributedApplicationOptions options)
    : IHostedLifecycleService, IAsyncDisposable
{
    public const string LinkText = "Live view";

    private Task<LivePageServer?>? _server;

    /// <summary>Starts the server in the background, so that it doesn't delay the orchestrator.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        var settings = LivePageSettings.Read(services.Configuration, hasDashboard: !options.DisableDashboard);
        if (!settings.IsEnabled)
        {
            return Task.CompletedTask;
        }

        var starting = _server = Task.Run(() => TryStartAsync(settings), CancellationToken.None);
        foreach (var topology in topologies.All)
        {
            topology.Resource.Annotations.Add(new ResourceUrlsCallbackAnnotation(async context =>
            {
                if (await starting.ConfigureAwait(false) is { } server && !context.Urls.Exists(url => url.Url == server.Url))
                {
                    context.Urls.Add(new ResourceUrlAnnotation { Url = server.Url, DisplayText = LinkText });
                }
            }));
        }

        return Task.CompletedTask;
    }

    /// <summary>Stops the server before the orchestrator stops the nodes, so that a running experiment can still clean up.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } starting && await starting.ConfigureAwait(false) is { } server)
        {
            await server.DisposeAsync().ConfigureAwait(false);
        }
    }

    [LoggerMessage(
        40, LogLevel.Warning, "The live page isn't available: {Reason} Choose another port with " + LivePageSettings.PortKey + ".")]
    private static partial void LogNotStarted(ILogger logger, string reason);

    /// <summary>Starts the server. Returns null if it can't listen, because the application works without the page.</summary>
    private async Task<LivePageServer?> TryStartAsync(LivePageSettings settings)
    {
        try
        {
            var port = settings.Port ?? FreePorts.Take(1)[0];
            return await LivePageServer.StartAsync(port, new LivePageApi(topologies.All, drills.All, services)).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or SocketException or DistributedApplicationException)
        {
            LogNotStarted(services.Loggers.CreateLogger(HostingLog.Category), $"{failure.Message.TrimEnd('.')}.");
            return null;
        }
    }
}
