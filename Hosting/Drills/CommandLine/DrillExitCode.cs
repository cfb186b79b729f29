namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Specifies the exit code of an AppHost that was started with <c>--drill</c>.</summary>
internal enum DrillExitCode
{
    Passed = 0,
    Findings = 1,

    /// <summary>There is no verdict. A canceled drill uses this code too, because the Aspire CLI turns the usual 130 into 0.</summary>
    Inconclusive = 2,

    /// <summary>An argument is invalid, or the application didn't start.</summary>
    NotStarted = 3,
}
