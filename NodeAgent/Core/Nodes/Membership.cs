using NodeAgent.Core.Settings;

namespace NodeAgent.Core.Nodes;

/// <summary>Follows the size of the topology, and records on the volume whether this node belongs to it.</summary>
internal sealed class Membership(Node node)
{
    /// <summary>The latest shape that included this node. It's used if the platform's API is unreachable when the node starts.</summary>
    private const string ShapeFile = "shape";

    /// <summary>The file that exists from the time when the topology stops depending on the node until the node starts empty.</summary>
    private const string RemovedMarker = "is-removed";
    private const string RemovedDirectory = "removed";

    /// <summary>The time to wait for the platform's shape before the saved one is used. It allows for two requests to its API.</summary>
    private static readonly TimeSpan ShapeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The interval between checks for the first shape, which the start of the server waits for.</summary>
    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The entries that belong to the volume or to the deployment, and not to the node's data.</summary>
    private static readonly string[] KeptEntries =
        [ShapeFile, RemovedMarker, RemovedDirectory, Passwords.HashFile, "revisions", "in-use", "give-way", "lost+found"];

    private TopologyShape? _saved;
    private TopologyShape? _requested;

    /// <summary>Gets or sets a value indicating whether the shape has changed, and the topology isn't known to have it yet.</summary>
    public bool IsResizing { get; set; }

    /// <summary>Gets a value indicating whether the node is a member, or was one and may still have data to hand over.</summary>
    public bool CanStart => node.IsMember || (HasShape && _saved is not null && !node.IsRemoved);

    private bool HasShape => node.Shape.Servers > 0;

    private IDataDirectory Files => node.Host.Files;

    public async Task FollowAsync()
    {
        node.IsRemoved = Files.Read(RemovedMarker) is not null;
        if (node.Settings.Shape is { } fixedShape)
        {
            node.SetShape(fixedShape);
            return;
        }

        _saved = TopologyShape.Parse(Files.Read(ShapeFile));
        while (!node.HasEnded)
        {
            Refresh();
            await SaveShapeAsync();
            await node.DelayAsync(HasShape || node.Now > ShapeTimeout ? Node.IdleInterval : StartInterval);
        }
    }

    /// <summary>Applies the shape that an AppHost has sent.</summary>
    public void Request(TopologyShape shape)
    {
        _requested = shape;
        Refresh();
    }

    public void Refresh()
    {
        var known = HasShape ? node.Shape : _saved;
        var fallback = HasShape || node.Now >= ShapeTimeout ? known : null;
        if ((_requested ?? node.Host.ReadShape() ?? fallback) is { } shape && shape != node.Shape)
        {
            IsResizing = known is not null && known != shape;
            node.SetShape(shape);
            node.Changed.Raise();
        }
    }

    /// <summary>Waits until the server can start or the node stops.</summary>
    public async Task WaitAsync()
    {
        var isLogged = false;
        while (!CanStart && !node.IsStopping)
        {
            if (!isLogged && (HasShape || node.Now >= ShapeTimeout))
            {
                isLogged = true;
                node.Host.Log(HasShape
                    ? "waiting to be added to the topology"
                    : node.Settings.Local is not null ? "waiting for the AppHost to send the size of the topology"
                    : "waiting for the size of the topology; if this persists on Kubernetes, see the log of the agent container");
            }

            await node.Changed.WaitAsync(Node.IdleInterval);
        }

        await SaveShapeAsync();
    }

    /// <summary>Records a removal, if there was one. That deletes the files that were set aside after the previous removal.</summary>
    public async Task SaveRemovalAsync()
    {
        if (node.IsRemoved && Files.Read(RemovedMarker) is null)
        {
            var isSaved = await Files.DeleteAsync(RemovedDirectory) && await Files.SaveAsync(RemovedMarker, "");
            node.Host.Log(isSaved ? "removed from the topology" : $"removed from the topology, but failed to write {RemovedMarker}");
        }
    }

    /// <summary>Sets aside the data of a node that was removed, so that it starts empty.</summary>
    /// <exception cref="StartException">The volume can't be changed.</exception>
    public async Task SetDataAsideAsync()
    {
        await SaveRemovalAsync();
        var isMoved = Files.Read(RemovedMarker) is not null;
        foreach (var entry in Files.List("").Where(entry => !entry.StartsWith('.') && !KeptEntries.Contains(entry)))
        {
            isMoved = isMoved && await Files.MoveAsync(entry, $"{RemovedDirectory}/{entry}");
        }

        var directory = node.GetPath(RemovedDirectory);
        if (!isMoved || !await Files.DeleteAsync(RemovedMarker))
        {
            throw new StartException($"failed to move the node's old files to {directory}. Make sure that the volume is writable.");
        }

        node.IsRemoved = false;
        node.Host.Log($"starting empty, because this node was removed earlier; its old files are in {directory}");
    }

    private async Task SaveShapeAsync()
    {
        var shape = node.Shape;
        if (node.Settings.Shape is null && node.IsMember && shape != _saved && await Files.SaveAsync(ShapeFile, $"{shape}\n"))
        {
            _saved = shape;
        }
    }
}
