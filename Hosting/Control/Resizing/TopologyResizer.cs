using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>Runs one resize of a topology at a time, and retries it in the background until it finishes or is canceled.</summary>
internal sealed class TopologyResizer(TopologyPlan plan, TopologyController controller, AppHostServices services) : IAsyncDisposable
{
    /// <summary>The delay between attempts.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly CancellationToken _stopping = services.Lifetime.ApplicationStopping;

    /// <summary>Makes concurrent commands wait for each other.</summary>
    private readonly SemaphoreSlim _commands = new(1, 1);
    private CancellationTokenSource _canceled = new();
    private Task _running = Task.CompletedTask;
    private bool _isDisposed;

    private Membership Membership => plan.Membership;

    private bool IsShuttingDown => _stopping.IsCancellationRequested || _isDisposed;

    /// <summary>Starts the resize that the saved state or changed counts call for, as soon as the topology is formed.</summary>
    public void ResumePending()
    {
        if (Membership.Resize is { } resize)
        {
            _ = Start(resize, isRetried: true);
        }
    }

    /// <summary>Resizes the topology, and returns a description of the result.</summary>
    /// <param name="choose">Determines the change from the current state.</param>
    /// <param name="cancellationToken">A token that cancels the resize, unless the AppHost is shutting down.</param>
    /// <exception cref="DistributedApplicationException">The resize was rejected, or its first attempt failed.</exception>
    /// <exception cref="RedisException">The resize was rejected.</exception>
    public async Task<string> ResizeAsync(Func<ResizeRules, PendingResize> choose, CancellationToken cancellationToken)
    {
        await _commands.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var resize = choose(await GetRulesAsync(cancellationToken).ConfigureAwait(false));

            // Removing a replica is a single step. If that is refused, nothing has changed, so there's nothing to continue.
            Membership.Resize = resize;
            var attempt = Start(resize, isRetried: resize is not { Joining: [], Shards: null });
            await using (cancellationToken.Register(_canceled.Cancel).ConfigureAwait(false))
            {
                return await attempt.ConfigureAwait(false);
            }
        }
        finally
        {
            _commands.Release();
        }
    }

    /// <summary>Cancels the unfinished resize and waits until it has stopped. Returns false if there is none.</summary>
    public async Task<bool> CancelAsync()
    {
        var isResizing = Membership.Resize is not null;
        await _canceled.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        return isResizing;
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _canceled.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _canceled.Dispose();
        _commands.Dispose();
    }

    private async Task<ResizeRules> GetRulesAsync(CancellationToken cancellationToken)
    {
        var observed = await controller.PollAsync(cancellationToken).ConfigureAwait(false);
        var error = Membership.ResizeStatus is { } status ? $"another resize hasn't finished ({status}). Wait, or run 'cancel-resize'"
            : plan.Membership.IsRetired ? "it was retired by a migration. Migrate data back to it first"
            : observed.Health == TopologyHealth.Unhealthy ? $"it's unhealthy ({observed.ProblemText}). Start or heal its nodes first"
            : null;
        return error is null
            ? new ResizeRules(plan, observed, controller.GetEndpoint)
            : throw new DistributedApplicationException($"{plan.Name} can't be resized because {error}.");
    }

    /// <summary>Starts a resize in the background, and returns a task for the result of its first attempt.</summary>
    private Task<string> Start(PendingResize resize, bool isRetried)
    {
        var attempt = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _canceled = new CancellationTokenSource();
        _running = Task.Run(() => RunAsync(resize, isRetried, attempt), CancellationToken.None);
        return attempt.Task;
    }

    private async Task RunAsync(PendingResize resize, bool isRetried, TaskCompletionSource<string> firstAttempt)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(_canceled.Token, _stopping);
        var run = new ResizeRun(plan, resize, controller, services);
        try
        {
            using var lease = services.Leases.Hold(Operation.Resize, plan.Name);
            try
            {
                await controller.WaitUntilFormedAsync(either.Token).ConfigureAwait(false);
                run.Trace = controller.Telemetry.BeginOperation($"resize: {ResizeText.Describe(resize)}");
                run.Trace.Error = "The resize didn't complete. The topology's console log has the reason.";
                HostingLog.Resizing(controller.Logger, plan.Name, ResizeText.Describe(resize));

                // Save the resize before anything changes, so that the next run continues it.
                await controller.PublishAsync().ConfigureAwait(false);
                while (await TryRunAsync(run, isRetried, either.Token).ConfigureAwait(false) is { } error)
                {
                    firstAttempt.TrySetException(new DistributedApplicationException(ResizeText.AddWarnings(
                        $"{error.TrimEnd('.')}. The resize continues in the background. To stop it, run 'cancel-resize'.", run.Warnings)));
                    await Task.Delay(RetryDelay, services.Time, either.Token).ConfigureAwait(false);
                }

                run.Trace.Error = null;
                HostingLog.Resized(controller.Logger, plan.Name);
            }
            finally
            {
                await (IsShuttingDown ? Task.CompletedTask : FinishAsync(run)).ConfigureAwait(false);
                run.Trace?.Dispose();

                // Release the lease before the result is reported, so that the caller can start a drill at once.
                lease.Dispose();
            }

            firstAttempt.TrySetResult(ResizeText.DescribeResult(resize, plan, run.Warnings));
        }
        catch (Exception failure)
        {
            var reason = failure is OperationCanceledException
                ? "The resize was canceled. Nodes that were added and slots that were moved stay where they are."
                : controller.ReplaceAddresses(failure.Message);
            if (!IsShuttingDown)
            {
                HostingLog.NotResized(controller.Logger, plan.Name, reason);
            }

            firstAttempt.TrySetException(new DistributedApplicationException(ResizeText.AddWarnings(reason, run.Warnings), failure));
        }
    }

    /// <summary>Makes one attempt. Returns its error if it should be retried, or null on success.</summary>
    private async Task<string?> TryRunAsync(ResizeRun run, bool isRetried, CancellationToken cancellationToken)
    {
        try
        {
            await run.RunAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (RedisException failure) when (isRetried && failure is not RedisAdministrationException { IsPermanent: true })
        {
            var error = controller.ReplaceAddresses(failure.Message);
            HostingLog.NotResized(controller.Logger, plan.Name, error);
            run.Trace?.BeginStep("waiting to retry");
            Membership.ResizeStep = $"waiting to retry: {error}";
            return error;
        }
    }

    private async Task FinishAsync(ResizeRun run)
    {
        await run.WithdrawRequestAsync().ConfigureAwait(false);
        foreach (var warning in run.Warnings)
        {
            HostingLog.ResizeWarning(controller.Logger, plan.Name, warning);
        }

        // A resize that ends early may have removed some nodes already.
        await run.StopNodesAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Membership.Resize = null;
        await controller.PublishAsync().ConfigureAwait(false);
    }
}
