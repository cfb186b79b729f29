namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Holds the settings that a client needs to validate the TLS certificates of a topology.</summary>
/// <param name="Host">The host name that all node certificates contain.</param>
/// <param name="Authority">The Base64-encoded PEM file of the certificate authority.</param>
internal sealed record ClientTls(string Host, ReferenceExpression Authority);
