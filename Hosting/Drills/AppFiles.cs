namespace RedisTopologies.Hosting.Drills;

/// <summary>Finds and reads the files of the user's apps.</summary>
internal static class AppFiles
{
    /// <summary>Returns the directory of a project or an executable, or null for any other resource.</summary>
    public static string? GetDirectory(IResource resource) => resource switch
    {
        ProjectResource project => Path.GetDirectoryName(project.GetProjectMetadata().ProjectPath),
        ExecutableResource executable => executable.WorkingDirectory,
        _ => null,
    };

    /// <summary>Returns a directory and its parents, nearest first.</summary>
    public static IEnumerable<string> GetAncestors(string? directory) =>
        string.IsNullOrEmpty(directory) ? [] : GetAncestors(Path.GetDirectoryName(directory)).Prepend(directory);

    /// <summary>Returns the text of a file, or null if it's missing, empty, too large, or can't be read.</summary>
    public static string? TryRead(string path, int maxBytes)
    {
        try
        {
            // A pipe or a device has a length of zero, and reading it could block.
            var link = new FileInfo(path);
            var file = link.LinkTarget is null ? link : link.ResolveLinkTarget(returnFinalTarget: true);
            return file is FileInfo { Exists: true, Length: > 0 and var length } && length <= maxBytes ? File.ReadAllText(path) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
