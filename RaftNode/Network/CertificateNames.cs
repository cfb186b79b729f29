namespace RaftNode.Network;

/// <summary>The names in a verified certificate that can stand for a user.</summary>
/// <param name="CommonName">The subject's CN, or null.</param>
/// <param name="Uris">The URIs among its alternative names.</param>
internal sealed record CertificateNames(string? CommonName, IReadOnlyList<string> Uris);
