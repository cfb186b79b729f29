namespace RedisTopologies.Hosting.Publishing.Compose;

/// <summary>Represents a published script that a Compose service mounts.</summary>
/// <param name="FileName">The name of the file, without a directory.</param>
/// <param name="Text">The contents of the file.</param>
internal sealed record ComposeScript(string FileName, string Text)
{
    /// <summary>Gets the path of the script, relative to the Compose file.</summary>
    /// <remarks>
    /// The path contains a hash of the script, so publishing never changes a file that an existing container has mounted. A node that
    /// restarts during a failed update therefore keeps its old settings. The new path also makes Compose recreate the service.
    /// </remarks>
    public string Path => $"nodes/{PublishedName.GetHash(Text)}/{FileName}";

    /// <summary>Gets the volume entry that mounts the script.</summary>
    public string Mount => $"./{Path}:{NodeGroup.ScriptDirectory}/{FileName}:ro";
}
