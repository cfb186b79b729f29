using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Files;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>
/// Names and cleans up temporary RDB files. The names use the same prefix as Redis, so leftover files can be recognized after a crash.
/// </summary>
internal static class TemporaryFiles
{
    private const string Prefix = "temp-";
    private const string Suffix = ".rdb";

    /// <summary>Gets the temporary file name for a foreground save.</summary>
    public static string Name => $"{Prefix}{Environment.ProcessId}{Suffix}";

    /// <summary>
    /// Returns the temporary file name for a background save. The name is numbered because the previous file may not have been deleted yet.
    /// </summary>
    public static string GetName(int number) => $"{Prefix}{Environment.ProcessId}-{number}{Suffix}";

    /// <summary>Deletes the temporary files that terminated servers left in a directory.</summary>
    /// <param name="directory">The directory to clean up.</param>
    /// <param name="dataNames">
    /// The names of data files, which may look like temporary files. Files with these names, with or without an additional extension, are
    /// kept.
    /// </param>
    /// <param name="log">The logger that records each deleted file.</param>
    /// <exception cref="IOException">The directory can't be read or written.</exception>
    public static void Remove(string directory, IReadOnlyList<string> dataNames, ILogger log)
    {
        foreach (var path in DataFiles.GetFiles(directory, Prefix + "*" + Suffix))
        {
            var name = Path.GetFileName(path);
            var owner = name[Prefix.Length..^Suffix.Length].Split('-')[0];
            if (!dataNames.Any(data => IsDataFile(data, name))
                && int.TryParse(owner, out var processId)
                && (processId == Environment.ProcessId || !IsAlive(processId)))
            {
                DataFiles.Delete(path);
                log.TemporaryFileRemoved(name);
            }
        }
    }

    private static bool IsDataFile(string data, string name) => name == data || name.StartsWith(data + ".", StringComparison.Ordinal);

    private static bool IsAlive(int processId)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
