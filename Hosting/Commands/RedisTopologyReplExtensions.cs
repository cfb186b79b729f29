using RedisTopologies.Hosting.Commands;

namespace Aspire.Hosting;

/// <summary>Adds a redis-cli prompt to a Redis topology.</summary>
public static class RedisTopologyReplExtensions
{
    /// <summary>Adds the <c>repl</c> command to the topology and to each node. It opens redis-cli in the dashboard's terminal.</summary>
    /// <remarks>The prompt is authenticated, so every dashboard user gets full access to the data. It exists in run mode only.</remarks>
    /// <param name="builder">The topology.</param>
    [AspireExport]
    public static IResourceBuilder<T> WithRepl<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Resource.NodesInModel is { } nodes)
        {
            ReplCommand.Add(builder);
            nodes.Configure(ReplCommand.Add);
        }

        return builder;
    }
}
