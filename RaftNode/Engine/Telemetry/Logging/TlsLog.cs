using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for TLS (event IDs 550 to 599).</summary>
internal static partial class TlsLog
{
    [LoggerMessage(550, LogLevel.Warning, "Rejected a TLS connection from {Address} on {Port}: {Problem}")]
    public static partial void HandshakeRefused(this ILogger log, string address, string port, string problem);

    [LoggerMessage(551, LogLevel.Information, "Loaded the TLS certificate for {Subject} (serial number {Serial}, valid until {Until})")]
    public static partial void CertificatesLoaded(this ILogger log, string subject, string serial, string until);

    [LoggerMessage(
        552, LogLevel.Warning, "Failed to update the TLS configuration. The previous settings and certificates remain in use: {Problem}")]
    public static partial void CertificatesNotLoaded(this ILogger log, string problem);

    [LoggerMessage(553, LogLevel.Warning, "Ignoring a TLS CA certificate: {Problem}")]
    public static partial void AuthoritySkipped(this ILogger log, string problem);
}
