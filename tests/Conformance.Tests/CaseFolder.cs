using System.Runtime.CompilerServices;

namespace Conformance.Tests;

/// <summary>Locates case files in the source tree, so that recording updates the files under version control.</summary>
internal static class CaseFolder
{
    /// <summary>
    /// The environment variable that enables recording. Set it to 1 to record all files, or to a comma-separated list of file names without
    /// extensions.
    /// </summary>
    private const string RecordVariable = "CONFORMANCE_RECORD";

    public static bool IsRecording(string file) =>
        Environment.GetEnvironmentVariable(RecordVariable) is { } files && (files == "1" || files.Split(',').Contains(file));

    /// <summary>Returns the names of all case files in a directory.</summary>
    public static TheoryData<string> GetFiles(string folder) => new(GetNames(folder));

    /// <summary>
    /// Returns the case files to run against a reference server: those recorded from Redis 7.0, and any that are currently being recorded.
    /// </summary>
    public static TheoryData<string> GetReferenceFiles(string folder) =>
        new(GetNames(folder).Where(file => IsRecording(file) || NewerServer.Of(GetPath(folder, file)) is null));

    public static string GetPath(string folder, string file) => Path.Combine(Folder(folder), file + ".txt");

    private static IEnumerable<string> GetNames(string folder) =>
        Directory.GetFiles(Folder(folder), "*.txt").Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);

    private static string Folder(string name, [CallerFilePath] string source = "") => Path.Combine(Path.GetDirectoryName(source)!, name);
}
