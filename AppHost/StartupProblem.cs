using Microsoft.Extensions.Options;

namespace AppHost;

/// <summary>Describes in one line a problem that the user can put right.</summary>
internal static class StartupProblem
{
    private const string WhatToInstall =
        "Install the Aspire CLI (https://aspire.dev) and build again, or set ASPIRE_DCP_PATH (the folder of dcp) and ASPIRE_DASHBOARD_PATH "
        + "(the file aspire-managed).";

    /// <summary>The line, or null for a failure that deserves its stack trace.</summary>
    public static string? Describe(Exception problem) => problem switch
    {
        DistributedApplicationException => problem.Message,

        // Aspire's packages report a missing orchestrator or dashboard this way.
        OptionsValidationException options => $"{string.Join(' ', options.Failures)} {WhatToInstall}",
        FileNotFoundException => $"{problem.Message} {WhatToInstall}",
        _ => null,
    };
}
