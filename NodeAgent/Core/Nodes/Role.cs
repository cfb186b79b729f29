using NodeAgent.Core.Messages;
using RedisLib;

namespace NodeAgent.Core.Nodes;

/// <summary>Makes the decisions that are specific to a kind of node. An instance lasts for one run of the server.</summary>
internal abstract class Role
{
    /// <summary>Gets the reason why the node isn't ready, or null if it is.</summary>
    public abstract string? Problem { get; }

    /// <summary>Gets the ACL rules to add to the default user.</summary>
    public virtual string DefaultUserRules => "";

    /// <summary>Gets the commands that make the running server announce the node's current address.</summary>
    public virtual RedisCommand[] AnnouncementCommands => [];

    /// <summary>Gets a value indicating whether this node runs <see cref="ResizeAsync"/> even if it isn't the first one.</summary>
    public virtual bool AlsoResizes => false;

    /// <summary>Prepares the volume, and returns the lines to add to the server's configuration.</summary>
    /// <exception cref="StartException">The server can't start.</exception>
    public virtual Task<IReadOnlyList<string>> PrepareAsync() => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>
    /// Maintains the node until <see cref="Node.IsActive"/> is false. If the server still runs, then hands over its role.
    /// </summary>
    public abstract Task RunAsync();

    /// <summary>Records the server's exit, and returns whether to start it again even if it never finished starting.</summary>
    public virtual Task<bool> ExitedAsync(ServerExit exit) => Task.FromResult(false);

    /// <summary>Handles a request from another agent, and adds this role's fields to the reply.</summary>
    public virtual Task<NodeStatus> HandleAsync(Request request, NodeStatus status) => Task.FromResult(status);

    /// <summary>Hands the primary's role to another node, while this node keeps running.</summary>
    public virtual Task<CommandResult> LeaveAsync() => Task.FromResult(new CommandResult(true, "this node has no role to hand over"));

    /// <summary>Hands the primary's role to a replica without losing writes. It succeeds at once if this node isn't the primary.</summary>
    /// <param name="successor">The replica to prefer, or null.</param>
    public virtual Task<CommandResult> HandOverAsync(string? successor) => LeaveAsync();

    /// <summary>Lets a primary that has been replaced discard its own writes, and become a replica.</summary>
    public virtual CommandResult Demote() => new(false, "this node has no role that can be demoted");

    /// <summary>Makes this node the primary, even if that loses writes.</summary>
    public virtual Task<CommandResult> PromoteAsync() =>
        Task.FromResult(new CommandResult(false, "this node has no role that can be promoted"));

    /// <summary>Runs on the first node of a group. Takes a step toward the shape, and returns null if the topology has it.</summary>
    /// <returns>What the resize is doing or waiting for.</returns>
    public virtual Task<string?> ResizeAsync() => Task.FromResult<string?>(null);

    /// <summary>Runs on a node outside the shape. Takes a step, and returns null if the topology no longer depends on the node.</summary>
    /// <returns>What the removal is doing or waiting for.</returns>
    public virtual Task<string?> WithdrawAsync() => Task.FromResult<string?>(null);

    /// <summary>Returns a node that must catch up before this one stops for an update, or null if there is none.</summary>
    public virtual Task<string?> FindLaggingPeerAsync() => Task.FromResult<string?>(null);

    /// <inheritdoc cref="IAgent.OnDisconnected"/>
    public virtual void OnDisconnected(string node)
    {
    }

    /// <summary>Replaces any credential that a client with the previous password could have read from a server.</summary>
    public virtual void OnPasswordRevoked()
    {
    }
}
