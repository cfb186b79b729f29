using System.Runtime.CompilerServices;

namespace Conformance.Tests;

/// <summary>The tables in the sources, so that recording changes what is under version control.</summary>
internal static class CaseFolder
{
    /// <summary>Set to 1 to record all files again, or to a comma-separated list of file names without extensions.</summary>
    private const string RecordVariable = "CONFORMANCE_RECORD";

    public static bool IsRecording(string file) =>
        Environment.GetEnvironmentVariable(RecordVariable) is { } files && (files == "1" || files.Split(',').Contains(file));

    /// <summary>The names of all tables of a folder.</summary>
    public static TheoryData<string> FilesOf(string folder) => new(NamesIn(folder));

    /// <summary>The files to run against their reference server: those of Redis 7.0, and those that are being recorded.</summary>
    public static TheoryData<string> ReferenceFilesOf(string folder) =>
        new(NamesIn(folder).Where(file => IsRecording(file) || NewerServer.Of(PathOf(folder, file)) is null));

    public static string PathOf(string folder, string file) => Path.Combine(Folder(folder), file + ".txt");

    private static IEnumerable<string> NamesIn(string folder) =>
        Directory.GetFiles(Folder(folder), "*.txt").Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);

    private static string Folder(string name, [CallerFilePath] string source = "") => Path.Combine(Path.GetDirectoryName(source)!, name);
}
