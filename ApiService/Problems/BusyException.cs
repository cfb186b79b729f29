namespace ApiService.Problems;

/// <summary>Thrown when the API service itself, rather than Redis, is overloaded. The request was not processed.</summary>
internal sealed class BusyException(string message) : Exception(message);
