namespace Operations.Clients;

/// <summary>The result of a write.</summary>
/// <param name="IsApplied">True if the write changed its key, false if it certainly didn't, or null if that's unknown.</param>
/// <param name="Node">The node that replied.</param>
internal readonly record struct Outcome(bool? IsApplied, string? Node = null);

/// <summary>A client that writes to a topology. It never repeats a write whose outcome is unknown.</summary>
internal interface IClient : IDisposable
{
    /// <summary>The time to wait for a reply. It's longer than the write pause of a normal failover.</summary>
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Sets a key, or deletes it if the value is null.</summary>
    Task<Outcome> WriteAsync(string key, string? value);
}
