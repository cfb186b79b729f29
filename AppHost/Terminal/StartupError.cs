using Microsoft.Extensions.Options;

namespace AppHost.Terminal;

/// <summary>Formats one-line error messages for startup failures that the user can fix.</summary>
internal static class StartupError
{
    public const int ExitCode = 1;

    private const string InstallHint =
        "Install the Aspire CLI (https://aspire.dev) and rebuild, or set ASPIRE_DCP_PATH (the directory containing dcp) "
        + "and ASPIRE_DASHBOARD_PATH (the path of aspire-managed).";

    /// <summary>
    /// Returns a one-line message for a known startup failure, or <see langword="null"/> if the exception should be reported with its stack
    /// trace.
    /// </summary>
    public static string? Describe(Exception exception) => exception switch
    {
        DistributedApplicationException => exception.Message,

        // Aspire throws these exceptions when it can't find the orchestrator or the dashboard.
        OptionsValidationException options => $"{string.Join(' ', options.Failures)} {InstallHint}",
        FileNotFoundException => $"{exception.Message} {InstallHint}",
        _ => null,
    };
}
