using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftNode.Network.Tls.Files;

/// <summary>The parsed certificates and keys of <see cref="TlsFiles"/>.</summary>
internal sealed class TlsCredentials
{
    /// <summary>Parses the files.</summary>
    /// <exception cref="TlsException">A file is unusable.</exception>
    public TlsCredentials(TlsFiles files, DateTimeOffset now)
    {
        Files = files;
        Server = TlsIdentity.Parse(files.Server, Settings.Server.Password, now);
        Client = files.Client is { } client ? TlsIdentity.Parse(client, Settings.Client.Password, now) : Server;
        Authorities = [.. files.Authorities.SelectMany(file => file.Certificates())];
    }

    public TlsFiles Files { get; }

    public TlsSettings Settings => Files.Settings;

    public TlsIdentity Server { get; }

    public TlsIdentity Client { get; }

    /// <summary>The only trusted certificates. The machine's are never used.</summary>
    public X509Certificate2Collection Authorities { get; }

    /// <summary>Returns the reason why a verified certificate is no member's, or null.</summary>
    public string? MemberProblem(X509Certificate2 certificate)
    {
        var names = Settings.PeerNames.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        try
        {
            return names.Length == 0 || Array.Exists(names, name => certificate.MatchesHostname(name))
                ? null
                : $"its certificate is for none of the names in tls-expected-peer-name ({Settings.PeerNames})";
        }
        catch (CryptographicException)
        {
            return "the names in its certificate are malformed";
        }
    }
}
