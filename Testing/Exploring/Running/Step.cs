using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Describes what happened in one step of a race.</summary>
/// <param name="Choice">The actor and the fault.</param>
/// <param name="Footprint">The state that the step used.</param>
/// <param name="Site">The line of code, or null if it wasn't recorded.</param>
internal sealed record Step(Choice Choice, Footprint Footprint, string? Site)
{
    /// <summary>Gets the command, or null if the step has none.</summary>
    public Request? Request { get; init; }

    /// <summary>Gets the keys that the command names.</summary>
    public IReadOnlyList<Key> Keys { get; init; } = [];

    /// <summary>Gets a value indicating whether the step is an access to state outside Redis.</summary>
    public bool IsAccess { get; init; }

    /// <summary>Gets the length of the delay or timeout that elapsed, or null if none did.</summary>
    public string? Length { get; init; }

    /// <summary>Gets the server's reply, even if it was dropped. It's empty if the command didn't run, or is blocked.</summary>
    public byte[] Reply { get; init; } = [];

    /// <summary>Gets a value indicating whether the client had already sent its next command.</summary>
    public bool IsPipelined { get; init; }

    /// <summary>Gets what the fault affected, such as the key that expired, or null if there is nothing to add.</summary>
    public string? Detail { get; init; }
}
