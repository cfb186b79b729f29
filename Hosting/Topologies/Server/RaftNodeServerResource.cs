namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// Represents a standalone RaftNode server, a Redis-compatible server that sends its metrics, logs and traces to the dashboard.
/// </summary>
/// <param name="name">The name of the resource.</param>
public sealed class RaftNodeServerResource(string name) : RedisServerResource(name)
{
    internal override bool SupportsBothServers => false;
}
