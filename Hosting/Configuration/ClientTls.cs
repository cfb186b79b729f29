namespace RedisTopologies.Hosting.Configuration;

/// <summary>The facts that a program needs to check the certificates of a topology.</summary>
/// <param name="Host">The name that all certificates have.</param>
/// <param name="Authority">The authority's PEM file in Base64.</param>
internal sealed record ClientTls(string Host, ReferenceExpression Authority);
