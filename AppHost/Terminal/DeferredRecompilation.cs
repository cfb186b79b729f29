namespace AppHost.Terminal;

/// <summary>Delays tiered JIT recompilation in child processes until no new methods have been compiled for five seconds.</summary>
/// <remarks>
/// About 20 processes start at the same time. With the default delay of 100 ms, recompilation uses about a third of the CPU time during
/// startup.
/// </remarks>
internal static class DeferredRecompilation
{
    /// <summary>
    /// Sets the environment variable that the orchestrator's child processes inherit. The value is in milliseconds, in hexadecimal.
    /// </summary>
    public static void Apply() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "1388");
}
