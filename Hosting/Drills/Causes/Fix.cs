namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Describes how to fix a cause.</summary>
/// <param name="Advice">What to do. Advice for one language names it, because apps in several languages can share a cause.</param>
/// <param name="FileName">The file in the <c>Fixes</c> directory that has the code. The <c>drills</c> suite runs the same file.</param>
internal sealed record Fix(string Advice, string? FileName = null)
{
    public DrillCause ToCause(string id, string title) => new(id.TrimEnd('/'), title, Advice, FileName is null ? null : ReadCode(FileName));

    public static string ReadCode(string fileName)
    {
        using var reader = new StreamReader(typeof(Fix).Assembly.GetManifestResourceStream($"Fixes/{fileName}")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n").TrimEnd();
    }
}
