namespace Aspire.Hosting.ApplicationModel;

/// <summary>Specifies how the nodes of a Redis topology are run.</summary>
public enum RedisRuntime
{
    /// <summary>
    /// Runs the nodes as containers if a container runtime and the image are available, or as local processes otherwise. A topology with
    /// persisted data keeps the runtime that wrote the data. The choice and the reason for it are written to the AppHost log.
    /// </summary>
    Auto,

    /// <summary>Runs the nodes as local processes of the topology's server executable, such as <c>redis-server</c> on the PATH.</summary>
    Process,

    /// <summary>Runs the nodes as containers, using the topology's image.</summary>
    Container,
}
