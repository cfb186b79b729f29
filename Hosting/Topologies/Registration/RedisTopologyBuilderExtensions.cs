namespace Aspire.Hosting;

/// <summary>Provides extension methods for adding Redis topologies to the application model.</summary>
public static partial class RedisTopologyBuilderExtensions;
