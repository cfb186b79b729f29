using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Reaches the user's terminal under the Aspire CLI, which sends the AppHost's own output to a log file.</summary>
internal static class CliOutput
{
    private const string ProcessSetting = "ASPIRE_CLI_PID";

    /// <summary>Opens the CLI's standard output on Linux, or the terminal on macOS. Returns null if there is none.</summary>
    public static TextWriter? TryOpen(IConfiguration configuration)
    {
        if (OperatingSystem.IsWindows() || configuration.GetValue<int?>(ProcessSetting) is not { } id)
        {
            return null;
        }

        try
        {
            var path = OperatingSystem.IsLinux() ? $"/proc/{id}/fd/1" : "/dev/tty";
            var stream = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            if (!stream.CanSeek)
            {
                return new StreamWriter(stream) { AutoFlush = true };
            }

            // In a file, the two processes would overwrite each other's text.
            stream.Dispose();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
