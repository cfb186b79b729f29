using System.Security.Cryptography;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>
/// The exception that is thrown when a certificate or key file can't be used. The message is a single line and contains no secrets.
/// </summary>
/// <param name="setting">The name of the setting that specifies the file.</param>
/// <param name="reason">The error description, which is appended to the setting name.</param>
internal sealed class TlsFileException(string setting, string reason) : CryptographicException($"{setting} {reason}")
{
    public string Setting => setting;

    public string Reason => reason;
}
