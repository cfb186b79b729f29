using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Provides access to the repository's files. The list includes tracked and untracked files, but not ignored files such as build output.
/// </summary>
internal static partial class Repository
{
    /// <summary>Gets the directory that contains <c>aspire.sln</c>.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Gets the file paths, relative to <see cref="Root"/> and with forward slashes.</summary>
    public static IReadOnlyList<string> Files { get; } = ListFiles();

    /// <summary>Gets all C# files except tests and benchmarks.</summary>
    public static IEnumerable<string> ProductCode => CSharp().Except(CSharp("tests/")).Except(CSharp("bench/"));

    /// <summary>Returns the C# files under a directory, or all C# files if no directory is specified.</summary>
    public static IEnumerable<string> CSharp(string folder = "") =>
        Files.Where(file => file.EndsWith(".cs", StringComparison.Ordinal) && file.StartsWith(folder, StringComparison.Ordinal));

    public static string Read(string file) => File.ReadAllText(Path.Combine(Root, file));

    /// <summary>Reads a file and strips its line comments, so that code rules don't apply to comment text.</summary>
    public static string ReadCode(string file) => Comments().Replace(Read(file), "");

    public static string[] Lines(string file) => File.ReadAllLines(Path.Combine(Root, file));

    private static string FindRoot()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "aspire.sln")))
        {
            folder = Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException("aspire.sln wasn't found in any parent directory.");
        }

        return folder;
    }

    private static string[] ListFiles()
    {
        var start = new ProcessStartInfo("git", ["ls-files", "--cached", "--others", "--exclude-standard"])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var git = Process.Start(start) ?? throw new InvalidOperationException("git did not start.");
        var files = git.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        git.WaitForExit();
        return [.. files.Where(file => File.Exists(Path.Combine(Root, file))).Order(StringComparer.Ordinal)];
    }

    [GeneratedRegex(@"//[^\n]*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Comments();
}
