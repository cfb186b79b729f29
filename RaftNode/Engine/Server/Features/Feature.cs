using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features;

/// <summary>
/// Adds something to a server: a folder here, and a line of <see cref="FeatureList"/>. It knows what all have in common,
/// <see cref="ServerContext"/>, and no other feature.
/// </summary>
internal abstract class Feature
{
    /// <summary>The feature's settings. The start reads them before there is a server.</summary>
    /// <param name="configuration">Holds the settings that other parts read too.</param>
    public virtual IEnumerable<Setting> Settings(ServerConfiguration configuration) => [];

    /// <summary>
    /// Joins a server that is being made: commands, the dispatcher and what other features offer are there once all have joined.
    /// </summary>
    public abstract FeatureParts Join(ServerContext server);
}
