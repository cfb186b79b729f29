namespace RedisTopologies.Hosting.Publishing;

/// <summary>Defines how the nodes of a resizable topology get its size in Docker Compose.</summary>
internal static class PublishedShape
{
    /// <summary>The environment variable that makes a node write the shape file.</summary>
    public const string Variable = "NODE_SHAPE";

    /// <summary>
    /// The directory of the shape file in Docker Compose. A new volume inherits the permissions of its mount point, and this directory is
    /// writable in every supported image.
    /// </summary>
    public const string ComposeDirectory = "/var/tmp";
}
