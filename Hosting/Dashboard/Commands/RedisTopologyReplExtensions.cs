namespace Aspire.Hosting;

/// <summary>Provides extension methods for adding a redis-cli prompt to a Redis topology.</summary>
public static class RedisTopologyReplExtensions
{
    /// <summary>
    /// Adds the <c>repl</c> command to the topology and to each of its nodes. The command opens redis-cli in the dashboard terminal.
    /// </summary>
    /// <remarks>
    /// The session is already authenticated, so every dashboard user has full access to the data. The command is available only in run
    /// mode.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithRepl<T>(this IResourceBuilder<T> builder)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Resource.Settings.HasRepl = true;
        return builder;
    }
}
