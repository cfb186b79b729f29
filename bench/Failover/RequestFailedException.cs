namespace Failover;

/// <summary>The exception that is thrown when the API returns an error response.</summary>
/// <param name="kind">The failure category used in the error counts.</param>
internal sealed class RequestFailedException(string kind) : Exception(kind);
