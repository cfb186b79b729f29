using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls.Files;

/// <summary>
/// Wraps a certificate or key file. Errors are rethrown as <see cref="TlsException"/> so that callers can handle them as I/O errors.
/// </summary>
internal sealed record PemFile(TlsFile Content)
{
    /// <summary>Reads the file specified by a TLS setting.</summary>
    /// <exception cref="TlsException">The setting is empty, or the file can't be read.</exception>
    public static PemFile Read(string setting, string directory, string name) =>
        name.Length > 0 ? new(Convert(() => TlsFile.Read(setting, name, directory))) : throw new TlsException($"No {setting} configured!");

    /// <summary>Returns the CA certificates in the file that are trusted for server authentication.</summary>
    /// <exception cref="TlsException">The file contains no certificates or is corrupt.</exception>
    public X509Certificate2Collection Certificates() =>
        [.. Convert(() => CertificateReader.Read(Content)).Where(entry => entry.TrustsServers).Select(entry => entry.Certificate)];

    private static T Convert<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (TlsFileException exception)
        {
            throw new TlsException(exception.Message);
        }
    }
}
