using System.Security.Cryptography;

namespace RedisLib.CertificateFiles;

/// <summary>A certificate or key file can't be used. The message names the cause in one line and contains no secret.</summary>
/// <param name="setting">The setting that names the file.</param>
/// <param name="problem">The cause, as a sentence that can follow the name of the setting.</param>
internal sealed class TlsFileException(string setting, string problem) : CryptographicException($"{setting} {problem}")
{
    public string Setting => setting;

    public string Problem => problem;
}
