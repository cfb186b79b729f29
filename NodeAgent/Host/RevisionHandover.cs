using System.Runtime.Versioning;
using NodeAgent.Core;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;
using NodeAgent.Host.Platform;

namespace NodeAgent.Host;

/// <summary>Takes the data directory from an older Azure revision, and gives it to a newer one.</summary>
[SupportedOSPlatform("linux")]
internal sealed class RevisionHandover(NodeEnvironment node, string revision)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The interval while the node waits for the directory. It's shorter, because it adds to the node's downtime.</summary>
    private static readonly TimeSpan WaitInterval = TimeSpan.FromMilliseconds(500);

    private readonly Revisions _revisions = new(node.DataPath, revision);
    private readonly EventLoop _disk = new("Revisions");

    /// <summary>Waits until this revision owns the data directory.</summary>
    /// <exception cref="StartException">The volume can't be changed.</exception>
    public async Task AcquireAsync()
    {
        var acquired = _disk.RunAsync(WaitForDirectoryAsync);
        do
        {
            _ = node.Health?.Report(isAlive: true, "waiting for another revision to release the data directory");
        }
        while (!await Deadline.WaitAsync(acquired, PollInterval));

        if (await acquired is var latest && latest != revision)
        {
            NodeEnvironment.Log($"resuming revision {revision}, because {latest} has exited");
        }
    }

    /// <summary>Stops the agent when a newer revision is waiting, and it's this node's turn.</summary>
    public async Task GiveWayAsync(Agent agent)
    {
        while (true)
        {
            await Task.Delay(PollInterval);
            var succession = await _disk.CallAsync(_revisions.Check);
            if (succession == Succession.Forced || (succession == Succession.Requested && await agent.GiveWayAsync()))
            {
                var reason = succession == Succession.Forced ? $", because {_revisions.OverrideFile} exists" : "";
                NodeEnvironment.Log($"giving way to revision {await _disk.CallAsync(() => _revisions.Latest)}{reason}");
                agent.Stop();
                return;
            }

            if (succession == Succession.None)
            {
                agent.KeepServing();
            }
        }
    }

    /// <summary>Returns the latest revision after this one has taken the directory.</summary>
    private async Task<string> WaitForDirectoryAsync()
    {
        _revisions.Register(node.Script);
        while (!_revisions.TryOwn())
        {
            await Task.Delay(WaitInterval);
        }

        return _revisions.Latest;
    }
}
