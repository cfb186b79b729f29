using System.Buffers.Text;
using System.Formats.Asn1;
using System.Text.RegularExpressions;

namespace RedisTopologies.Shared.CertificateFiles;

/// <summary>Represents one block in a PEM file.</summary>
/// <param name="Label">The label after <c>BEGIN</c>.</param>
/// <param name="Data">The decoded content, or null if the block is truncated or isn't valid Base64.</param>
/// <param name="Cipher">The <c>DEK-Info</c> header of a key in OpenSSL's traditional encrypted format, or an empty string.</param>
internal sealed partial record PemBlock(string Label, byte[]? Data, string Cipher)
{
    public const string Certificate = "CERTIFICATE";
    public const string Pkcs7 = "PKCS7";
    public const string Pkcs12 = "PKCS12";
    public const string PrivateKey = "PRIVATE KEY";
    public const string EncryptedKey = "ENCRYPTED PRIVATE KEY";

    [GeneratedRegex(
        @"-----BEGIN (?<label>[A-Z0-9 #.]+)-----(\s+Proc-Type: ?4,ENCRYPTED\s+DEK-Info: ?(?<cipher>[\w-]+,\w+)\s)?"
        + @"(?<data>[^-]*)(?<end>-----END \k<label>-----)?",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex Block { get; }

    /// <summary>Parses the PEM blocks in the specified text, ignoring any content between them.</summary>
    public static List<PemBlock> Parse(string text) =>
    [
        .. Block.Matches(text).Select(match => match.Groups).Select(parts => new PemBlock(
            parts["label"].Value,
            parts["end"].Success && Base64.IsValid(parts["data"].ValueSpan) ? Convert.FromBase64String(parts["data"].Value) : null,
            parts["cipher"].Value)),
    ];

    /// <summary>
    /// Detects the format of DER data from its first two ASN.1 fields. Returns the corresponding PEM label, or null if the format is
    /// unknown.
    /// </summary>
    public static string? DetectLabel(byte[] data)
    {
        try
        {
            var fields = new AsnReader(data, AsnEncodingRules.BER).ReadSequence();
            var first = (UniversalTagNumber)fields.PeekTag().TagValue;
            var isVersion3 = fields.ReadEncodedValue().Span is [_, 1, 3];
            return (first, (UniversalTagNumber)fields.PeekTag().TagValue) switch
            {
                (UniversalTagNumber.Sequence, UniversalTagNumber.Sequence) => Certificate,
                (UniversalTagNumber.Sequence, UniversalTagNumber.OctetString) => EncryptedKey,
                (UniversalTagNumber.ObjectIdentifier, _) => Pkcs7,
                (UniversalTagNumber.Integer, UniversalTagNumber.Sequence) => isVersion3 ? Pkcs12 : PrivateKey,
                (UniversalTagNumber.Integer, UniversalTagNumber.Integer) => "RSA PRIVATE KEY",
                (UniversalTagNumber.Integer, UniversalTagNumber.OctetString) => "EC PRIVATE KEY",
                _ => null,
            };
        }
        catch (AsnContentException)
        {
            return null;
        }
    }
}
