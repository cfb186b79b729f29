using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for TLS (event IDs 550 to 599).</summary>
internal static partial class TlsLog
{
    [LoggerMessage(550, LogLevel.Warning, "A connection from {Address} to {Port} was refused: {Problem}")]
    public static partial void HandshakeRefused(this ILogger log, string address, string port, string problem);

    [LoggerMessage(551, LogLevel.Information, "TLS uses the certificate of {Subject}, serial {Serial}, valid until {Until}")]
    public static partial void CertificatesLoaded(this ILogger log, string subject, string serial, string until);

    [LoggerMessage(552, LogLevel.Warning, "TLS keeps its former settings and certificates: {Problem}")]
    public static partial void CertificatesNotLoaded(this ILogger log, string problem);

    [LoggerMessage(553, LogLevel.Warning, "TLS ignores a CA certificate: {Problem}")]
    public static partial void AuthoritySkipped(this ILogger log, string problem);
}
