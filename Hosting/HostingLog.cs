using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting;

/// <summary>Defines the messages that this package writes to the AppHost log and to the console log of a topology.</summary>
internal static partial class HostingLog
{
    /// <summary>The logger category used for these messages in the AppHost log.</summary>
    public const string Category = "Aspire.Hosting.RedisTopologies";

    [LoggerMessage(
        33,
        LogLevel.Warning,
        "{Topology}: no data is imported from {Source}, because it contains no snapshot or append-only file. A plain AddRedis server "
        + "saves periodically, but not when it stops. To keep its latest writes, run SAVE before you stop the AppHost.")]
    public static partial void NothingToImport(ILogger logger, string topology, object source);

    [LoggerMessage(34, LogLevel.Information, "{Topology}: no data is imported from {Source}, because {Reason}.")]
    public static partial void ImportSkipped(ILogger logger, string topology, object source, string reason);

    [LoggerMessage(1, LogLevel.Information, "{Topologies}: the nodes run as {Reason}.")]
    public static partial void RuntimeDecided(ILogger logger, string topologies, string reason);

    [LoggerMessage(
        71,
        LogLevel.Information,
        "{Topology} is persistent, so it keeps running after the drill. To stop it, start the AppHost and select "
        + "'Stop all nodes' in the dashboard.")]
    public static partial void KeepsRunning(ILogger logger, string topology);

    [LoggerMessage(18, LogLevel.Information, "{Topologies}: the nodes would run as {Reason}.")]
    public static partial void RuntimeMissing(ILogger logger, string topologies, string reason);

    [LoggerMessage(17, LogLevel.Information, "{Topology}: TLS is enabled with {Description}.")]
    public static partial void Encrypted(ILogger logger, string topology, string description);

    [LoggerMessage(2, LogLevel.Information, "{Topology}: formed in {Seconds:0.0} s.")]
    public static partial void Formed(ILogger logger, string topology, double seconds);

    [LoggerMessage(3, LogLevel.Information, "{Topology}: not formed yet: {Reason}")]
    public static partial void NotFormedYet(ILogger logger, string topology, string reason);

    [LoggerMessage(4, LogLevel.Error, "{Topology}: failed to start: {Reason}")]
    public static partial void Failed(ILogger logger, string topology, string reason);

    [LoggerMessage(5, LogLevel.Information, "{Topology}: failed over to {Masters} (previously {Before}).")]
    public static partial void MastersChanged(ILogger logger, string topology, string masters, string before);

    [LoggerMessage(8, LogLevel.Warning, "{Topology}: {Problems}")]
    public static partial void Unhealthy(ILogger logger, string topology, string problems);

    [LoggerMessage(9, LogLevel.Information, "{Topology}: healthy.")]
    public static partial void Healthy(ILogger logger, string topology);

    [LoggerMessage(
        10, LogLevel.Warning, "{Topology}: failed to save the topology state to {Path} and will retry: {Reason}")]
    public static partial void NotKept(ILogger logger, string topology, string path, string reason);

    [LoggerMessage(11, LogLevel.Warning, "{Topology}: failed to check the topology status and will retry: {Reason}")]
    public static partial void NotSeen(ILogger logger, string topology, string reason);

    [LoggerMessage(14, LogLevel.Error, "{Topology}: {Reason}")]
    public static partial void NodeNotStarted(ILogger logger, string topology, string reason);

    [LoggerMessage(13, LogLevel.Warning, "{Topology}: failed to export telemetry to the dashboard: {Reason}")]
    public static partial void TelemetryNotSent(ILogger logger, string topology, string reason);

    [LoggerMessage(12, LogLevel.Information, "{Tool}: skipped because it requires a container runtime, but {Reason}.")]
    public static partial void ToolLeftOut(ILogger logger, string tool, string reason);

    [LoggerMessage(
        19, LogLevel.Information, "{Topology}: imported the data that was last saved in {Source}. The source was not modified.")]
    public static partial void DataImported(ILogger logger, string topology, object source);

    [LoggerMessage(
        20, LogLevel.Warning, "{Topology}: starting without importing any data from the volume {Volume}, because {Reason}.")]
    public static partial void VolumeNotChecked(ILogger logger, string topology, string volume, string reason);

    [LoggerMessage(
        21,
        LogLevel.Warning,
        "{Topology}: {Method} applies only in run mode. Use WithImage or WithRedisConfiguration for published nodes.")]
    public static partial void NotPublished(ILogger logger, string topology, string method);

    [LoggerMessage(
        22,
        LogLevel.Warning,
        "{Topology}: starting with no data. Any data in the persistent AddRedis container stays there and isn't imported.")]
    public static partial void ContainerNotImported(ILogger logger, string topology);

    [LoggerMessage(
        60,
        LogLevel.Information,
        "{Topology}: copied the data of the persistent container {Container} to {Node}. The container is unchanged, and doesn't "
        + "receive the apps' writes from now on.")]
    public static partial void ContainerImported(ILogger logger, string topology, string container, string node);

    [LoggerMessage(
        61,
        LogLevel.Information,
        "{Topology}: the persistent container {Container} isn't used, because {Node} has its own data. To replace that data with the "
        + "container's, remove the node's container or process, and delete {Files}.")]
    public static partial void ContainerNotUsed(ILogger logger, string topology, string container, string node, string files);

    [LoggerMessage(
        62,
        LogLevel.Warning,
        "{Topology}: using another port, because port {Port} belongs to the persistent container {Container}. Clients must use the "
        + "connection string to reach the same data as the apps.")]
    public static partial void PortLeftToContainer(ILogger logger, string topology, int port, string container);

    [LoggerMessage(23, LogLevel.Information, "{Topology}: injected a fault: {Fault}.")]
    public static partial void FaultInjected(ILogger logger, string topology, string fault);

    [LoggerMessage(24, LogLevel.Information, "{Topology}: ended a fault: {Fault}.")]
    public static partial void FaultEnded(ILogger logger, string topology, string fault);

    [LoggerMessage(25, LogLevel.Information, "{Reason}")]
    public static partial void FaultsUnavailable(ILogger logger, string reason);

    [LoggerMessage(30, LogLevel.Information, "{Topology}: resizing: {Change}.")]
    public static partial void Resizing(ILogger logger, string topology, string change);

    [LoggerMessage(31, LogLevel.Information, "{Topology}: the resize is complete.")]
    public static partial void Resized(ILogger logger, string topology);

    [LoggerMessage(32, LogLevel.Warning, "{Topology}: the resize didn't complete: {Reason}")]
    public static partial void NotResized(ILogger logger, string topology, string reason);

    [LoggerMessage(48, LogLevel.Warning, "{Topology}: {Warning}")]
    public static partial void ResizeWarning(ILogger logger, string topology, string warning);

    [LoggerMessage(63, LogLevel.Warning, "{Topology}: {Primary} stops without a successor, and isn't replaced until it's back: {Reason}")]
    public static partial void NotHandedOver(ILogger logger, string topology, string primary, string reason);

    [LoggerMessage(64, LogLevel.Warning, "{Topology} is {Wait}")]
    public static partial void WaitingForPrimary(ILogger logger, string topology, string wait);

    [LoggerMessage(
        67,
        LogLevel.Warning,
        "{Topology} is waiting for an operator, because its primary {Primary} has exited. "
        + "Start that node, or run 'fail-over' to promote a replica.")]
    public static partial void WaitingForOperator(ILogger logger, string topology, string primary);

    [LoggerMessage(68, LogLevel.Information, "{Topology}: {Node} changed its role from {OldRole} to {NewRole}.")]
    public static partial void RoleChanged(ILogger logger, string topology, string node, string oldRole, string newRole);

    [LoggerMessage(69, LogLevel.Information, "{Topology}: {Node} started {Count} full resynchronization(s).")]
    public static partial void FullResynchronization(ILogger logger, string topology, string node, long count);

    [LoggerMessage(70, LogLevel.Warning, "{Topology}: slow command: {Command} took {Milliseconds:0.0} ms on {Node}.")]
    public static partial void SlowCommand(ILogger logger, string topology, string command, double milliseconds, string node);

    [LoggerMessage(15, LogLevel.Information, "Published to {Folder}")]
    public static partial void Published(ILogger logger, string folder);

    [LoggerMessage(
        16,
        LogLevel.Information,
        "{Topology}: the published application will use existing servers because {Reason}. "
        + "To publish new, empty servers instead, call PublishAsContainer().")]
    public static partial void ExistingServersKept(ILogger logger, string topology, string reason);

    [LoggerMessage(
        45,
        LogLevel.Warning,
        "{Container} can't follow Sentinel, Cluster or Raft redirections, because the port forwarder didn't start in it: {Reason}")]
    public static partial void ForwarderNotStarted(ILogger logger, string container, string reason);

    [LoggerMessage(50, LogLevel.Information, "Drill: {Progress}")]
    public static partial void DrillProgress(ILogger logger, string progress);

    [LoggerMessage(46, LogLevel.Warning, "{Gateway} exited and is being restarted. Containers need it to reach the Redis topologies.")]
    public static partial void GatewayExited(ILogger logger, string gateway);
}
