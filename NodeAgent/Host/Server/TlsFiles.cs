using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Server;

/// <summary>Holds the PEM files that a server's TLS settings refer to.</summary>
/// <param name="Authority">The CA certificates.</param>
/// <param name="Identity">The node's certificate and private key.</param>
internal sealed record TlsFiles(string Authority, string Identity)
{
    /// <summary>Reads the user's certificates, which are passed either as plain text or Base64-encoded.</summary>
    /// <exception cref="StartException">A variable is missing or invalid.</exception>
    public static TlsFiles Read(Func<string, string?> environment, bool hasKeyPassword)
    {
        var certificate = ReadPem(environment, "TLS_CERTIFICATE");
        var key = ReadPem(environment, "TLS_KEY");
        var authority = ReadPem(environment, "TLS_AUTHORITY");
        return !hasKeyPassword && (key.Contains("BEGIN ENCRYPTED") || key.Contains("Proc-Type: 4,ENCRYPTED"))
            ? throw new StartException("TLS_KEY is encrypted. Remove its password with 'openssl pkey -in FILE'.")
            : new(authority, certificate + key);
    }

    /// <summary>Creates certificates that only nodes with the same node secret trust.</summary>
    /// <remarks>Each node signs its own copy of the CA certificate. All copies have the same name and key.</remarks>
    public static TlsFiles Derive(NodeSecrets secrets)
    {
        // Clearing the top bit keeps the scalar below the order of the curve.
        var scalar = secrets.DeriveKey("certificate authority");
        scalar[0] &= 0x7F;
        using var authorityKey = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        using var nodeKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var issuer = new X500DistinguishedName("CN=Topology CA");
        return new(Issue(issuer, authorityKey), $"{Issue(new("CN=Topology node"), nodeKey)}{nodeKey.ExportPkcs8PrivateKeyPem()}\n");

        string Issue(X500DistinguishedName subject, ECDsa key)
        {
            var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(key == authorityKey, false, 0, critical: true));

            // The certificates never expire, so that neither a long uptime nor a wrong clock can partition a cluster.
            using var certificate = request.Create(
                issuer,
                X509SignatureGenerator.CreateForECDsa(authorityKey),
                DateTimeOffset.UnixEpoch,
                new DateTimeOffset(9999, 12, 31, 23, 59, 59, TimeSpan.Zero),
                RandomNumberGenerator.GetBytes(16));
            return certificate.ExportCertificatePem() + "\n";
        }
    }

    public void Write(string directory)
    {
        SmallFile.WritePrivate(Path.Combine(directory, "authority.pem"), Authority);
        SmallFile.WritePrivate(Path.Combine(directory, "server.pem"), Identity);
        SmallFile.WritePrivate(Path.Combine(directory, "peer.pem"), Identity);
    }

    /// <summary>Returns only the type's name, so that the private key isn't exposed.</summary>
    public override string ToString() => nameof(TlsFiles);

    private static string ReadPem(Func<string, string?> environment, string variable)
    {
        var text = environment(variable) ?? "";
        if (!text.Contains("-----BEGIN"))
        {
            var bytes = new byte[text.Length];
            var encoded = Keep(text, character => char.IsAsciiLetterOrDigit(character) || character is '+' or '/' or '=');

            // Each padding ends a file, because a user can concatenate encoded files.
            text = string.Concat(encoded.Split('=').Select(part =>
                Convert.TryFromBase64String(part.PadRight((part.Length + 3) / 4 * 4, '='), bytes, out var length)
                    ? Encoding.Latin1.GetString(bytes, 0, length)
                    : ""));
        }

        // Remove byte order marks, carriage returns and the zeros of UTF-16.
        text = Keep(text, character => character is '\n' or (>= ' ' and <= '~')) + "\n";
        return text.Contains("\n-----END")
            ? text
            : throw new StartException($"{variable} does not contain a PEM file. Set it to the output of 'base64 -w0 FILE'. "
                + "Convert a PFX or DER file to PEM with openssl first.");
    }

    private static string Keep(string text, Func<char, bool> predicate) => new([.. text.Where(predicate)]);
}
