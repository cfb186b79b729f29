using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;

namespace NodeAgent.Core.Nodes;

/// <summary>Runs the role's resize steps on the nodes that coordinate or are outside the shape, and tracks their progress.</summary>
internal sealed class Resizer(Node node, Membership membership, ServerRunner server)
{
    private const string Complete = "complete";

    /// <summary>The number of steps that follow each other quickly. It covers the forming of a topology, but not a long wait.</summary>
    private const int MaxQuickSteps = 100;

    private static readonly TimeSpan QuickInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The interval between checks of a topology that has its shape.</summary>
    private static readonly TimeSpan CompleteInterval = TimeSpan.FromSeconds(10);

    private (TopologyShape Shape, string Text)? _progress;
    private string _logged = Complete;

    private bool IsFirst => node.Group is [var first, ..] && first == node.Name;

    /// <summary>Returns whether the topology has a shape, which is by default the one that this node knows.</summary>
    public CommandResult Check(string? shape) =>
        !IsFirst && node.Group is [var first, ..] ? new(false, $"only {first} tracks the progress of a resize")
        : _progress is var (applied, text) && $"{applied}" == (shape ?? $"{node.Shape}") ? new(text == Complete, text)
        : new(false, $"{node.Name} hasn't started to apply the new size");

    public async Task RunAsync()
    {
        var steps = 0;
        while (!node.HasEnded)
        {
            if (!node.IsActive || server.Role is not { } role || (node.IsMember && !IsFirst && !role.AlsoResizes))
            {
                await node.Changed.Next;
                continue;
            }

            var shape = node.Shape;
            steps = node.HasLoaded && await StepAsync(role, shape) ? 0 : steps + 1;
            var due = node.Now + (steps == 0 ? CompleteInterval : steps <= MaxQuickSteps ? QuickInterval : Node.IdleInterval);
            while (node.Now < due && shape == node.Shape && role == server.Role && !node.HasEnded)
            {
                await node.Changed.WaitAsync(due - node.Now);
            }

            steps = shape == node.Shape && role == server.Role ? steps : 0;
        }
    }

    /// <summary>Takes one step, and returns whether it was the last one.</summary>
    private async Task<bool> StepAsync(Role role, TopologyShape shape)
    {
        var isMember = node.IsMember;
        var step = isMember ? role.ResizeAsync() : role.WithdrawAsync();
        while (!step.IsCompleted && !node.HasEnded)
        {
            if (node.ResizeStep is { } longStep)
            {
                membership.IsResizing = true;
                Report(shape, longStep);
            }

            await node.Changed.WaitAsync(step, Node.IdleInterval);
        }

        var progress = await step;
        if (!node.IsActive || role != server.Role)
        {
            return false;
        }

        Report(shape, progress ?? Complete);
        if (progress is null && isMember)
        {
            membership.IsResizing &= shape != node.Shape;
        }
        else if (progress is null)
        {
            node.IsRemoved = true;
            node.Changed.Raise();
        }

        return progress is null;
    }

    private void Report(TopologyShape shape, string text)
    {
        _progress = (shape, text);

        // The steps also wait while the topology forms or a node restarts, which isn't a resize.
        if (text != _logged && (membership.IsResizing || !node.IsMember))
        {
            _logged = text;
            node.Host.Log($"resize: {text}");
        }
    }
}
