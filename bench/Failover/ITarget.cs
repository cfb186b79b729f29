namespace Failover;

/// <summary>Represents the API that the benchmark load is sent through.</summary>
internal interface ITarget
{
    /// <summary>Writes a key.</summary>
    /// <returns>The node that acknowledged the write.</returns>
    ValueTask<string> WriteAsync(string key, string value);

    /// <summary>Reads the value of a key.</summary>
    ValueTask<string?> ReadAsync(string key);
}
