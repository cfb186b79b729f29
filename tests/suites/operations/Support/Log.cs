using System.Collections.Concurrent;

namespace Operations.Support;

/// <summary>Collects the output of all nodes and the suite's own actions on one timeline.</summary>
internal static class Log
{
    /// <summary>The number of recent lines to keep, which covers many operations.</summary>
    private const int MaxLines = 20_000;

    private static readonly ConcurrentQueue<string> Lines = new();

    public static void Write(string text, string source = "SUITE")
    {
        Lines.Enqueue($"{Wait.Now.TotalSeconds,8:F3} {source,-16} {text}");
        if (Lines.Count > MaxLines)
        {
            Lines.TryDequeue(out _);
        }
    }

    public static string CreateDirectoryName(string repository) =>
        $"{repository}/artifacts/operations/logs/{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}";

    public static void Clear() => Lines.Clear();

    public static Task SaveAsync(string path) => File.WriteAllLinesAsync(path, Lines);
}
