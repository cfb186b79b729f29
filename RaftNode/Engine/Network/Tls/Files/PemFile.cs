using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls.Files;

/// <summary>Wraps RedisLib's reader and reports its errors as <see cref="TlsException"/>, which callers handle as I/O errors.</summary>
internal sealed record PemFile(TlsFile Content)
{
    /// <summary>Reads the file that a setting names.</summary>
    /// <exception cref="TlsException">The setting is empty, or the file cannot be read.</exception>
    public static PemFile Read(string setting, string folder, string name) =>
        name.Length > 0 ? new(Convert(() => TlsFile.Read(setting, name, folder))) : throw new TlsException($"No {setting} configured!");

    /// <summary>Returns the certificates that the file trusts as CAs of servers.</summary>
    /// <exception cref="TlsException">The file has no certificate, or is damaged.</exception>
    public X509Certificate2Collection Certificates() =>
        [.. Convert(() => CertificateReader.Read(Content)).Where(entry => entry.TrustsServers).Select(entry => entry.Certificate)];

    private static T Convert<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (TlsFileException problem)
        {
            throw new TlsException(problem.Message);
        }
    }
}
