namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Reads the files that an <c>.http</c> file uses, which are in its directory or in a parent directory.</summary>
internal sealed class HttpDirectory(string directory)
{
    /// <summary>Gets the directory and its parents, nearest first.</summary>
    public IEnumerable<string> Ancestors => AppFiles.GetAncestors(directory);

    /// <summary>Reads a file of limited size.</summary>
    /// <exception cref="UnusableRequestException">The file is too large or can't be read.</exception>
    public static byte[] ReadBytes(string path)
    {
        try
        {
            // Devices and pipes have no length, and reading them might never end.
            return ((FileInfo?)File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new(path)).Length switch
            {
                0 => [],
                <= HttpFile.MaxLength => File.ReadAllBytes(path),
                _ => throw new UnusableRequestException($"{path} is larger than 1 MB"),
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new UnusableRequestException($"{path} can't be read: {failure.Message.TrimEnd('.')}");
        }
    }

    /// <summary>Reads a file as UTF-8, or in the encoding of its byte order mark.</summary>
    /// <exception cref="UnusableRequestException">The file is too large or can't be read.</exception>
    public static string ReadText(string path)
    {
        using var reader = new StreamReader(new MemoryStream(ReadBytes(path)));
        return reader.ReadToEnd();
    }

    /// <summary>Returns the path of the nearest file that has one of the relative paths, or null.</summary>
    public string? Find(params string[] names) =>
        Ancestors.SelectMany(_ => names, (parent, name) => Path.Combine(parent, name.Replace('\\', '/'))).FirstOrDefault(File.Exists);
}
