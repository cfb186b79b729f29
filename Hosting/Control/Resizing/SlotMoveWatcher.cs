using NodeAgent.Core.Messages;
using RedisLib;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>Asks the agents of a cluster to move slots, and follows the progress that the coordinating node reports.</summary>
internal sealed class SlotMoveWatcher
{
    /// <summary>The time without a new step after which the resize is reported as stuck.</summary>
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The time for the coordinator to finish its open slots, and to restore the servers' settings.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly AgentClient _agents;
    private readonly TimeProvider _time;
    private readonly string _id;
    private readonly string _coordinator;

    /// <summary>Sends the request.</summary>
    public SlotMoveWatcher(AgentClient agents, PendingResize resize, TimeProvider time)
    {
        (_agents, _time, _id) = (agents, time, agents.Request(resize));
        _coordinator = agents.Coordinator;
    }

    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Waits until the slots have moved, and the cluster has forgotten the leaving nodes.</summary>
    /// <param name="report">Receives the current step after each poll.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisAdministrationException">The move is blocked, or has made no progress for a while.</exception>
    public async Task WaitAsync(Action<string> report, CancellationToken cancellationToken)
    {
        HashSet<string> steps = [];
        var lastProgress = _time.GetTimestamp();
        while (await PollAsync().ConfigureAwait(false) is var (resize, move) && resize is not { IsSuccess: true })
        {
            if (move?.Blocker is { } blocker)
            {
                throw new RedisAdministrationException($"{char.ToUpperInvariant(blocker[0])}{blocker[1..]}") { IsPermanent = true };
            }

            // A step that is retried doesn't count as progress.
            var step = move?.Step ?? resize?.Message ?? $"waiting for {_coordinator} to respond";
            lastProgress = steps.Add(step) ? _time.GetTimestamp() : lastProgress;
            report(step);
            if (_time.GetElapsedTime(lastProgress) > ProgressTimeout)
            {
                throw new RedisAdministrationException($"The resize made no progress for {ProgressTimeout.TotalSeconds} s: {step}");
            }

            await Task.Delay(PollInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until no slot is moving, after the request has been withdrawn.</summary>
    public async Task WaitUntilStoppedAsync()
    {
        var start = _time.GetTimestamp();
        while (await PollAsync().ConfigureAwait(false) is (_, { Step: not null }) && _time.GetElapsedTime(start) < StopTimeout)
        {
            await Task.Delay(PollInterval, _time).ConfigureAwait(false);
        }
    }

    private async Task<(CommandResult? Resize, SlotMoveStatus? Move)> PollAsync()
    {
        var status = await _agents.AskAsync(_coordinator).ConfigureAwait(false);
        var move = status?.SlotMove?.Id == _id ? status.SlotMove : null;
        Warnings = [.. Warnings.Union(move?.Warnings ?? [])];
        return (status?.Resize, move);
    }
}
