using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls.Files;

/// <summary>Contains the certificates and private keys parsed from <see cref="TlsFiles"/>.</summary>
internal sealed class TlsCredentials
{
    /// <summary>Parses the certificate and key files.</summary>
    /// <exception cref="TlsException"><c>tls-ca-cert-dir</c> contains no usable certificates.</exception>
    /// <exception cref="TlsFileException">A file is invalid.</exception>
    public TlsCredentials(TlsFiles files, DateTimeOffset now)
    {
        Files = files;
        Server = TlsIdentity.Parse(files.Server, Settings.Server.Password, now);
        Client = files.Client is { } client ? TlsIdentity.Parse(client, Settings.Client.Password, now) : Server;
        var skipped = new List<string>(files.Skipped);
        var entries = new List<CertificateEntry>();
        foreach (var file in files.CaFiles)
        {
            try
            {
                entries.AddRange(CertificateReader.Read(file));
            }
            catch (TlsFileException exception) when (file.Setting == TlsFiles.DirectorySetting)
            {
                skipped.Add(exception.Message);
            }
        }

        Skipped = entries.Count == 0 && skipped is [var cause, ..] ? throw new TlsException(cause) : skipped;
        CaCertificates = [.. entries.Select(entry => entry.Certificate)];
        ServerCaCertificates = [.. entries.Where(entry => entry.TrustsServers).Select(entry => entry.Certificate)];
        ClientCaCertificates = [.. entries.Where(entry => entry.TrustsClients).Select(entry => entry.Certificate)];
    }

    public TlsFiles Files { get; }

    public TlsSettings Settings => Files.Settings;

    public TlsIdentity Server { get; }

    public TlsIdentity Client { get; }

    /// <summary>Gets all configured CA certificates. The system trust store is not used.</summary>
    public X509Certificate2Collection CaCertificates { get; }

    /// <summary>Gets the CA certificates that are trusted for outgoing connections.</summary>
    public X509Certificate2Collection ServerCaCertificates { get; }

    /// <summary>Gets the CA certificates that are trusted for incoming connections.</summary>
    public X509Certificate2Collection ClientCaCertificates { get; }

    /// <summary>Gets the error messages for the entries in <c>tls-ca-cert-dir</c> that were skipped.</summary>
    public IReadOnlyList<string> Skipped { get; }

    /// <summary>
    /// Checks a verified certificate against <c>tls-expected-peer-name</c>. Returns an error message, or <see langword="null"/> if the
    /// certificate is accepted.
    /// </summary>
    public string? ValidatePeerName(X509Certificate2 certificate)
    {
        var names = Settings.PeerNames.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        try
        {
            return names.Length == 0 || Array.Exists(names, name => certificate.MatchesHostname(name))
                ? null
                : $"its certificate does not match any name in tls-expected-peer-name ({Settings.PeerNames})";
        }
        catch (CryptographicException)
        {
            return "the names in the peer's certificate are malformed";
        }
    }
}
