using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Stores the files of a slot move on the first two nodes, so that the move survives the loss of either volume.</summary>
/// <remarks>
/// The first node uses this class, and the second node only handles its requests. A file is saved on the first node before it's copied,
/// and deleted there last. If only the second node has a file, the first node must therefore have lost its volume.
/// </remarks>
internal sealed class MoveFiles(Node node)
{
    /// <summary>
    /// The file that exists from the start of a move until its end. Without it, open slots and an uneven distribution are left alone,
    /// because an operator may be moving slots.
    /// </summary>
    public const string Marker = "resharding";

    /// <summary>The file of <see cref="SettingsFile"/>.</summary>
    public const string Settings = "resharding-settings-v1";

    private const string Read = "read";
    private const string Save = "save";
    private const string Delete = "delete";

    /// <summary>Gets the name of the node that stores the copies.</summary>
    public string SecondNode => node.Servers.ElementAtOrDefault(1) ?? $"{node.Settings.Topology}-2";

    /// <summary>Gets advice for a failure to save or delete a file.</summary>
    public string Advice => $"Check that {SecondNode} is running, and that it and {node.Name} have free disk space.";

    /// <summary>Handles a <see cref="RequestKind.MoveFile"/> request. Reading a file that doesn't exist is a failure.</summary>
    public static async Task<CommandResult> HandleAsync(Node node, IReadOnlyList<string>? command) => command switch
    {
        [Read, (Marker or Settings) and var name] when node.Host.Files.Read(name) is { } text => new(true, text),
        [Save, (Marker or Settings) and var name, var text] => new(await node.Host.Files.SaveAsync(name, text), ""),
        [Delete, (Marker or Settings) and var name] => new(await node.Host.Files.DeleteAsync(name), ""),
        _ => new(false, ""),
    };

    /// <summary>Copies any missing files from the second node. Returns false if it doesn't reply, or a file can't be saved.</summary>
    public async Task<bool> RestoreAsync() => await RestoreAsync(Settings) && await RestoreAsync(Marker);

    /// <summary>Saves a file on both nodes, and returns whether that succeeded.</summary>
    public async Task<bool> SaveAsync(string name, string text) => await node.Host.Files.SaveAsync(name, text) && await CopyAsync(name);

    /// <summary>Copies the current contents of a file to the second node, and returns whether that succeeded.</summary>
    public async Task<bool> CopyAsync(string name) =>
        node.Host.Files.Read(name) is { } text && await AskAsync(Save, name, text) is { IsSuccess: true };

    /// <summary>Deletes a file on both nodes, and returns whether that succeeded.</summary>
    public async Task<bool> DeleteAsync(string name) =>
        await AskAsync(Delete, name) is { IsSuccess: true } && await node.Host.Files.DeleteAsync(name);

    private async Task<bool> RestoreAsync(string name) =>
        node.Host.Files.Read(name) is not null
        || (await AskAsync(Read, name) is { } copy && (!copy.IsSuccess || await node.Host.Files.SaveAsync(name, copy.Message)));

    private async Task<CommandResult?> AskAsync(params string[] command)
    {
        var request = node.CreateRequest(RequestKind.MoveFile) with { Command = command };
        return await node.Peers.AskAsync([SecondNode], request, Shard.SaveTimeout) is [var reply] ? reply.Result : null;
    }
}
