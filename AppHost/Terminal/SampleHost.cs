using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AppHost.Terminal;

/// <summary>Runs the application as a command-line program, with status lines, one-line startup errors and an exit code.</summary>
internal static class SampleHost
{
    /// <summary>
    /// The host's shutdown timeout, twice as long as the orchestrator waits for a process to exit after signaling it. If the orchestrator
    /// was killed, shutdown takes the full timeout.
    /// </summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Builds the application, runs it until it stops, and returns the exit code.</summary>
    public static async Task<int> RunAsync(IDistributedApplicationBuilder builder)
    {
        DeferredRecompilation.Apply();
        ProxyExemption.Apply();
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = ShutdownTimeout);
        builder.Services.AddHostedService<StatusReporter>().AddHostedService<HealthCheckTrigger>();
        CertificateBanner.Suppress(builder);
        try
        {
            return await BuildAndRunAsync(builder) ? 0 : StartupError.ExitCode;
        }
        catch (Exception exception) when (StartupError.Describe(exception) is { } text)
        {
            Output.WriteError(text);
            return StartupError.ExitCode;
        }
    }

    /// <summary>Runs the application, and returns false if publishing failed.</summary>
    private static async Task<bool> BuildAndRunAsync(IDistributedApplicationBuilder builder)
    {
        // Suppress the host's startup failure log when the user interrupts startup.
        IHostApplicationLifetime? lifetime = null;
        builder.Services.AddLogging(logging => logging.AddFilter(
            "Microsoft.Extensions.Hosting.Internal.Host",
            level => level >= LogLevel.Information && lifetime?.ApplicationStopping.IsCancellationRequested != true));
        await using var application = builder.Build();
        lifetime = application.Services.GetRequiredService<IHostApplicationLifetime>();

        // SIGHUP is sent when the terminal closes. The .NET host doesn't handle it, so it would exit without a graceful shutdown.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            lifetime.StopApplication();
        });

        // Aspire publishes in a background service. If that fails, the host only logs the error and stops.
        var hasFailed = false;
        lifetime.ApplicationStopped.Register(() => hasFailed = builder.ExecutionContext.IsPublishMode
            && application.Services.GetServices<IHostedService>().Any(one => one is BackgroundService { ExecuteTask.IsFaulted: true }));
        try
        {
            await application.RunAsync();
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // The application was stopped before startup completed.
        }

        Output.WriteLine("Stopped");
        return !hasFailed;
    }
}
