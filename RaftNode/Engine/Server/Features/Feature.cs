using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features;

/// <summary>
/// The base class for server features. Each feature has its own directory and an entry in <see cref="FeatureList"/>. A feature depends on
/// <see cref="ServerContext"/> but not on other features.
/// </summary>
internal abstract class Feature
{
    /// <summary>Returns the feature's settings. This method is called at startup, before the server is created.</summary>
    /// <param name="configuration">The settings that are shared with other components.</param>
    public virtual IEnumerable<Setting> Settings(ServerConfiguration configuration) => [];

    /// <summary>
    /// Attaches the feature to a server that is being created. The commands, the dispatcher and the services of other features aren't
    /// available until all features are attached.
    /// </summary>
    public abstract FeatureParts Attach(ServerContext server);
}
