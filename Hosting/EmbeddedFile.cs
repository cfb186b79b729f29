namespace RedisTopologies.Hosting;

/// <summary>Reads the files that are embedded in this assembly.</summary>
internal static class EmbeddedFile
{
    public static bool Exists(string file) => typeof(EmbeddedFile).Assembly.GetManifestResourceInfo(file) is not null;

    public static Stream Open(string file) => typeof(EmbeddedFile).Assembly.GetManifestResourceStream(file)
        ?? throw new InvalidOperationException($"The embedded resource {file} was not found.");

    public static byte[] ReadBytes(string file)
    {
        using var stream = Open(file);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    public static string Read(string file)
    {
        using var reader = new StreamReader(Open(file));
        return reader.ReadToEnd();
    }
}
