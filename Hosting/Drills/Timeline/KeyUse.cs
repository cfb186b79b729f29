namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Specifies the .NET library that sends a command.</summary>
internal enum RedisLibrary
{
    /// <summary>The app's own code, or a library that drills don't recognize.</summary>
    Direct,
    OutputCache,
    Session,
    HybridCache,
    DistributedCache,
    FusionCache,
    SignalR,
}

/// <summary>Describes how an app uses a group of keys in <c>IDistributedCache</c>, either directly or through a library.</summary>
/// <param name="Pattern">The <see cref="Signal.Pattern"/> of the commands on these keys.</param>
/// <param name="Name">The pattern of the keys as the app's code writes them, without the cache's <c>InstanceName</c>.</param>
/// <param name="Library">The library that stores the keys.</param>
/// <param name="IsFilled">Whether the app has stored data in one of the keys after missing it.</param>
/// <param name="IsUpdated">Whether the app has written one of the keys without missing it first.</param>
internal sealed record KeyUse(string Pattern, string Name, RedisLibrary Library, bool IsFilled = false, bool IsUpdated = false)
{
    /// <summary>The text that precedes a tag in the key with which HybridCache records the tag's removal.</summary>
    public const string TagMarker = "__MSFT_HCT__";

    /// <summary>Gets a value indicating whether a read has missed one of the keys, and no write has followed.</summary>
    public bool IsMissed { get; init; }

    /// <summary>Gets a value indicating whether the app has written one of the keys, even if only with a short value.</summary>
    public bool IsWritten { get; init; }

    internal bool IsTag => Name.StartsWith(TagMarker, StringComparison.Ordinal);

    internal string NameOrTag => IsTag ? Name[TagMarker.Length..] : Name;
}

/// <summary>Describes one command that a request causes.</summary>
/// <param name="Request">The label of the request.</param>
/// <param name="App">The name of the app that sends the command. It can differ from the app that receives the request.</param>
/// <param name="Signal">The command.</param>
/// <param name="IsAction">Whether the request's path has a word such as <c>confirm</c> or <c>logout</c>.</param>
internal sealed record RequestCommand(string Request, string App, Signal Signal, bool IsAction = false);
