using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Runs a drill when the host starts, and stops the host after it.</summary>
/// <remarks>It replaces the console lifetime, which would stop the servers on Ctrl+C before the drill has restored them.</remarks>
internal sealed class DrillLifetime(IServiceProvider services, DrillProcess process, Func<StandaloneDrill> prepare) : IHostLifetime
{
    /// <summary>The time for a canceled drill to end, and for the host to stop. Both wait for apps that are slow to exit.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(90);

    private readonly TaskCompletionSource _exiting = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Validates the arguments against the model, and begins the drill. The orchestrator hasn't started yet.</summary>
    public Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        var drill = process.ExitOnError(prepare);
        var (host, lifetime) = (services.GetRequiredService<IHost>(), services.GetRequiredService<IHostApplicationLifetime>());
        var running = Task.Run(() => RunAsync(drill, lifetime), CancellationToken.None);
        process.Finish = () => FinishAsync(running, host, lifetime).GetAwaiter().GetResult();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static ConfiguredTaskAwaitable WaitAsync(Task task) =>
        task.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<DrillExitCode> RunAsync(StandaloneDrill drill, IHostApplicationLifetime lifetime)
    {
        using var canceled = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
        var running = drill.RunAsync(canceled.Token);
        await Task.WhenAny(running, process.Interrupted, _exiting.Task).ConfigureAwait(false);
        await canceled.CancelAsync().ConfigureAwait(false);
        await WaitAsync(running);

        // This can run the rest of Main synchronously, and the exit then waits for this method.
        _ = Task.Run(lifetime.StopApplication, CancellationToken.None);
        return running.IsCompletedSuccessfully ? await running.ConfigureAwait(false) : DrillExitCode.Inconclusive;
    }

    private async Task<DrillExitCode> FinishAsync(Task<DrillExitCode> running, IHost host, IHostApplicationLifetime lifetime)
    {
        var hasHostFailed = !lifetime.ApplicationStopping.IsCancellationRequested;
        _exiting.TrySetResult();
        var code = await running.ConfigureAwait(false);

        // Aspire doesn't stop the orchestrator if the host's start was canceled or has failed.
        await WaitAsync(lifetime.ApplicationStopped.IsCancellationRequested ? Task.CompletedTask : host.StopAsync(CancellationToken.None));
        return hasHostFailed ? DrillExitCode.NotStarted : code;
    }
}
