namespace RedisTopologies.Hosting.Publishing;

/// <summary>Reads the files that are embedded in this assembly.</summary>
internal static class EmbeddedFile
{
    public static Stream Open(string file) => typeof(EmbeddedFile).Assembly.GetManifestResourceStream(file)
        ?? throw new InvalidOperationException($"The embedded resource {file} was not found.");

    public static string Read(string file)
    {
        using var reader = new StreamReader(Open(file));
        return reader.ReadToEnd();
    }
}
