namespace AppHost;

/// <summary>
/// Has .NET compile methods for speed only once a program has done nothing new for five seconds. Twenty programs start at once here, and
/// what each recompiles meanwhile (after a tenth of a second, by default) takes a third of the processors' time from the start of the
/// others.
/// </summary>
internal static class DeferredRecompilation
{
    /// <summary>
    /// Applies to the programs that the orchestrator starts, which inherit the variable. Its value is hexadecimal, in milliseconds.
    /// </summary>
    public static void Apply() => Environment.SetEnvironmentVariable("DOTNET_TC_CallCountingDelayMs", "1388");
}
