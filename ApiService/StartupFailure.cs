using Microsoft.AspNetCore.Connections;
using RedisLib;

namespace ApiService;

/// <summary>Formats one-line error messages for startup failures that the operator can fix.</summary>
internal static class StartupFailure
{
    /// <summary>
    /// Returns a one-line message for a configuration error, or <see langword="null"/> for any other exception, which should be reported
    /// with its stack trace.
    /// </summary>
    public static string? Explain(Exception failure) => failure switch
    {
        RedisConfigurationException configuration => configuration.Message,
        IOException { InnerException: AddressInUseException } busy =>
            $"urls: {busy.Message} Stop the process that is using the address, or set ASPNETCORE_URLS to a different one.",
        InvalidDataException { InnerException: { } cause } file => $"{file.Message} {cause.Message}",
        _ => null,
    };
}
