using NodeAgent.Host.Common;
using NodeAgent.Host.Platform;

namespace NodeAgent.Host.Kubernetes;

/// <summary>Implements the command <c>kubernetes</c>. It runs in a second container, so that the server has no API token.</summary>
internal sealed class Sidecar(KubernetesApi api, PodFiles files, Func<string, string?> environment, Action<string> log)
{
    private const string AccountDirectory = "/var/run/secrets/agent";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval between checks of the node's files, which adds to the time of a failover.</summary>
    private static readonly TimeSpan FileInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The time without a heartbeat after which a node in a terminating pod is considered to have exited.</summary>
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(30);

    private bool _hasEnded;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public static int Run(Func<string, string?> environment)
    {
        if (environment("AGENT_DIRECTORY") is not { } directory || environment("KUBERNETES_SERVICE_HOST") is not { } host
            || !ushort.TryParse(environment("KUBERNETES_SERVICE_PORT"), out var port)
            || !File.Exists(Path.Combine(AccountDirectory, "namespace")))
        {
            return Output.Fail($"this command needs AGENT_DIRECTORY, the Kubernetes API and the files in {AccountDirectory}");
        }

        string? lastMessage = null;
        var terminating = new TaskCompletionSource();
        using var signals = new StopSignals(() => terminating.TrySetResult());
        using var api = new KubernetesApi(new UriBuilder(Uri.UriSchemeHttps, host, port).Uri, AccountDirectory, Log);
        var sidecar = new Sidecar(api, new(directory), environment, Log);
        return new EventLoop("Sidecar").RunAsync(() => sidecar.RunAsync(terminating.Task)).GetAwaiter().GetResult();

        void Log(string message)
        {
            if (message != lastMessage)
            {
                Output.WriteLine($"{environment("NODE")} agent: {lastMessage = message}");
            }
        }
    }

    /// <summary>Serves the node until the pod is terminating and the node has exited, and returns the exit code.</summary>
    public async Task<int> RunAsync(Task terminating)
    {
        File.Delete(files.Terminating);
        if (environment("PRIMARY_SERVICE") is { } service)
        {
            EventLoop.Detach(FollowPrimaryAsync(service));
        }

        var shape = new ShapeReader(api, files, environment, log);
        while (!terminating.IsCompleted)
        {
            await shape.UpdateAsync();
            _ = await Deadline.WaitAsync(terminating, shape.HasShape ? PollInterval : RetryInterval);
        }

        // The pod may be terminating because of a resize, which the node must know before it stops.
        var exited = WaitForExitAsync();
        do
        {
            await shape.UpdateAsync();
            _ = SmallFile.TryWriteLine(files.Terminating, "");
        }
        while (!await Deadline.WaitAsync(exited, PollInterval));

        await exited;
        _hasEnded = true;
        return 0;
    }

    private async Task WaitForExitAsync()
    {
        var start = Now.ToUnixTimeSeconds();
        while (Now.ToUnixTimeSeconds() - (long.TryParse(SmallFile.TryRead(files.Heartbeat), out var time) ? time : start)
            <= HeartbeatTimeout.TotalSeconds)
        {
            await Task.Delay(FileInterval);
        }
    }

    /// <summary>Points the Service at the primary whenever the node learns of a new one.</summary>
    /// <remarks>
    /// The primary repeats its request, which corrects one that another node sent too late. The API server doesn't store a request that
    /// changes nothing. An outdated file is ignored, because a frozen agent doesn't notice that its node has been replaced.
    /// </remarks>
    private async Task FollowPrimaryAsync(string service)
    {
        string? selected = null;
        var repetition = new Deadline(PollInterval);
        while (!_hasEnded)
        {
            var delay = FileInterval;
            if (SmallFile.TryRead(files.Primary) is { Length: > 0 } primary
                && (primary != selected || (repetition.HasPassed && primary == environment("NODE")))
                && Now.UtcDateTime - File.GetLastWriteTimeUtc(files.Primary) < HealthFiles.Validity)
            {
                if (await api.SelectPodAsync(service, primary))
                {
                    if (primary != selected)
                    {
                        log($"{service} selects {primary}");
                    }

                    (selected, repetition) = (primary, new(PollInterval));
                }
                else
                {
                    delay = RetryInterval;
                }
            }

            await Task.Delay(delay);
        }
    }
}
