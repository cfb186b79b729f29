using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Writes a Bicep file to the manifest's directory, along with the manifest entry that refers to the file.</summary>
internal static class BicepEntry
{
    public static async Task WriteAsync(
        ManifestPublishingContext context,
        string file,
        string text,
        IEnumerable<KeyValuePair<string, string>> parameters,
        string? connectionString = null)
    {
        await File.WriteAllTextAsync(GetPath(context, file), text, context.CancellationToken).ConfigureAwait(false);
        context.Writer.WriteString("type", "azure.bicep.v0");
        if (connectionString is not null)
        {
            context.Writer.WriteString("connectionString", connectionString);
        }

        context.Writer.WriteString("path", file);
        context.Writer.WriteStartObject("params");
        foreach (var (name, value) in parameters)
        {
            context.Writer.WriteString(name, value);
        }

        context.Writer.WriteEndObject();
    }

    /// <summary>Returns the full path of a file in the manifest's directory.</summary>
    public static string GetPath(ManifestPublishingContext context, string file) =>
        Path.Combine(Path.GetDirectoryName(Path.GetFullPath(context.ManifestPath))!, file);
}
