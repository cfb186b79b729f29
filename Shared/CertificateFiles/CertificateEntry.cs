using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>Represents a certificate loaded from a file, along with the purposes for which it is trusted as a CA.</summary>
internal sealed record CertificateEntry(X509Certificate2 Certificate, bool TrustsServers = true, bool TrustsClients = true)
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";
    private const string AnyPurpose = "2.5.29.37.0";

    private static readonly Asn1Tag RejectedTag = new(TagClass.ContextSpecific, 0, isConstructed: true);

    /// <summary>Parses a certificate and the optional trust settings that <c>openssl x509 -trustout</c> appends to it.</summary>
    public static CertificateEntry Parse(byte[] data)
    {
        var reader = new AsnReader(data, AsnEncodingRules.BER);
        var certificate = X509CertificateLoader.LoadCertificate(reader.ReadEncodedValue().Span);
        if (!reader.HasData || reader.PeekTag() != Asn1Tag.Sequence)
        {
            return new(certificate);
        }

        var settings = reader.ReadSequence();
        var trusted = ReadPurposes(settings, Asn1Tag.Sequence) ?? [AnyPurpose];
        var rejected = ReadPurposes(settings, RejectedTag) ?? [];
        return new(certificate, Allows(ServerAuthentication), Allows(ClientAuthentication));

        bool Allows(string purpose) => trusted.Overlaps([purpose, AnyPurpose]) && !rejected.Overlaps([purpose, AnyPurpose]);
    }

    private static HashSet<string>? ReadPurposes(AsnReader settings, Asn1Tag tag)
    {
        if (!settings.HasData || settings.PeekTag() != tag)
        {
            return null;
        }

        var purposes = new HashSet<string>(StringComparer.Ordinal);
        for (var list = settings.ReadSequence(tag); list.HasData;)
        {
            purposes.Add(list.ReadObjectIdentifier());
        }

        return purposes;
    }
}
