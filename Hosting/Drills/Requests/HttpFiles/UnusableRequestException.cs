namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Indicates that one request can't be sent. The message is a phrase for the report, so it contains no values.</summary>
internal sealed class UnusableRequestException(string reason) : Exception(reason);
