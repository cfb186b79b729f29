using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Core;

/// <summary>Performs every effect of the core, and provides its time and randomness. The simulator has its own implementation.</summary>
/// <remarks>
/// The core runs on one thread, and each <c>await</c> is a point at which anything can happen, including a crash. Methods report failures
/// in their results and don't throw.
/// </remarks>
internal interface INodeHost
{
    /// <summary>Gets the name of this node, such as <c>cache-1</c>.</summary>
    string Name { get; }

    NodeAddress Address { get; }

    /// <summary>Gets the names of the node's machine and zone, if the platform provides them.</summary>
    (string? Machine, string? Zone) Placement { get; }

    /// <summary>Gets the monotonic clock and the wall clock. Use <see cref="DelayAsync"/> instead of its timers.</summary>
    TimeProvider Time { get; }

    /// <summary>Gets a value that changes whenever the machine restarts.</summary>
    string BootId { get; }

    /// <summary>Gets the password that the node was deployed with, or null if the topology has none.</summary>
    string? Password { get; }

    /// <summary>Gets the number of bytes that the node's container can use, or null if there is no limit.</summary>
    long? MemoryLimit { get; }

    IDataDirectory Files { get; }

    /// <summary>Returns a secret of 64 hexadecimal digits that every node of the topology, and no one else, can derive.</summary>
    string DeriveSecret(string purpose);

    /// <summary>Returns a random ID of letters and digits.</summary>
    string CreateId();

    /// <summary>Completes after a time, or as soon as the token is canceled. It doesn't throw.</summary>
    Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken = default);

    /// <summary>Starts the server, and completes when it has exited.</summary>
    /// <param name="settings">The lines to append to the configuration file, which include the default user and the agent's user.</param>
    Task<ServerExit> RunServerAsync(IReadOnlyList<string> settings);

    /// <summary>Asks the server to shut down, or kills it.</summary>
    void StopServer(bool kill);

    /// <summary>Sends a pipeline to this node's server. Returns the replies, or null if they don't arrive in time.</summary>
    /// <remarks>A pipeline that times out can still run later, but never after a pipeline that was sent after it.</remarks>
    Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout);

    /// <summary>Sends a pipeline to any server of the topology, on a connection that nothing else is using at the time.</summary>
    /// <remarks>Unlike the core, the resharding code can call this method and <see cref="DelayAsync"/> from any thread.</remarks>
    Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout);

    /// <summary>Sends a request to another node's agent. Returns the reply, or null if it doesn't arrive in time.</summary>
    /// <remarks>A request that times out can still be handled later. It never waits for a name lookup if an address is known.</remarks>
    Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout);

    /// <summary>Returns advice if the last request to a node failed although its machine responded; otherwise, null.</summary>
    string? ExplainFailure(string node);

    /// <summary>Sends <c>PING</c> directly to another node's server, bypassing its agent, and returns whether it replies.</summary>
    Task<bool> IsServingAsync(string node);

    /// <summary>Returns the size that the platform currently declares, or null if it isn't known.</summary>
    TopologyShape? ReadShape();

    /// <summary>Waits briefly until <see cref="ReadShape"/> reflects any resize that caused this node to be stopped.</summary>
    /// <returns>The time for which the platform lets a node that is outside the shape keep running.</returns>
    Task<TimeSpan> ConfirmStopAsync();

    /// <summary>Tells the platform which node is the primary, or null if that isn't known.</summary>
    void ReportPrimary(string? node);

    /// <summary>Publishes the result of the health checks. If the core stops calling this method, the host ends the node.</summary>
    /// <param name="isAlive">Whether the server responds or isn't meant to be running.</param>
    /// <param name="problem">The reason why the node isn't ready, or null if it is.</param>
    void ReportHealth(bool isAlive, string? problem);

    void Log(string message);
}

/// <summary>Describes how a server exited.</summary>
/// <param name="Code">The exit code, or 128 plus the number of the signal that ended the server.</param>
/// <param name="Output">The last lines that the server wrote.</param>
internal sealed record ServerExit(int Code, string Output);

/// <summary>Provides access to a node's volume. Paths are relative to it, and use forward slashes.</summary>
internal interface IDataDirectory
{
    /// <summary>Returns the text of a small file, or null if the file doesn't exist.</summary>
    string? Read(string path);

    /// <summary>Returns the time at which a file was last written, in seconds since 1970, or null if the file doesn't exist.</summary>
    long? GetWriteTime(string path);

    /// <summary>Returns the size of a file in bytes, or 0 if the file doesn't exist.</summary>
    long GetSize(string path);

    /// <summary>Returns the names of the entries in a directory. The path of the volume itself is the empty string.</summary>
    IReadOnlyList<string> List(string directory);

    /// <summary>Replaces a file atomically and durably. Calls take effect in order. Returns false if the file is unchanged.</summary>
    Task<bool> SaveAsync(string path, string text);

    /// <summary>Flushes the files in a directory whose names have a prefix to the disk. Returns false on failure.</summary>
    Task<bool> FlushAsync(string directory, string prefix);

    /// <summary>Deletes a file or a directory tree durably, if it exists. Returns false on failure.</summary>
    Task<bool> DeleteAsync(string path);

    /// <summary>Moves a file or a directory durably, if it exists, and creates the target's parent. Returns false on failure.</summary>
    Task<bool> MoveAsync(string path, string target);
}

/// <summary>Receives the host's events. The host calls every member on the core's thread.</summary>
internal interface IAgent
{
    /// <summary>Runs the node until it has stopped, and returns the exit code.</summary>
    Task<int> RunAsync();

    /// <summary>Starts a graceful stop.</summary>
    void Stop();

    Task<NodeStatus> HandleAsync(Request request);

    /// <summary>
    /// Reports that another agent closed or reset an established connection, in either direction. A timeout doesn't count, and
    /// neither does a connection that was idle for <see cref="AgentSettings.ExitEvidenceTime"/>.
    /// </summary>
    void OnDisconnected(string node);
}
