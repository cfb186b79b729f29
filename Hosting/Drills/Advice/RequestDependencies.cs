using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Causes;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Advice;

/// <summary>Describes one use of Redis that a request waits for.</summary>
/// <param name="Command">The request and its command.</param>
/// <param name="Library">The library that sends the command.</param>
/// <param name="Key">The keys, if the library stores them in <c>IDistributedCache</c>; otherwise, null.</param>
internal sealed record Dependency(RequestCommand Command, RedisLibrary Library, KeyUse? Key = null)
{
    /// <summary>Gets a value indicating whether the request is a GET whose path doesn't suggest that it changes something.</summary>
    public bool IsInGet => Command.Request.StartsWith("GET ", StringComparison.Ordinal) && !Command.IsAction;

    /// <summary>Gets a value indicating whether a request other than a GET replaces or removes a cache entry or a tag.</summary>
    public bool IsInvalidation => !IsInGet && (Command.Signal.IsDeletion || Command.Signal.Command is "HMSET" or "HSET");
}

/// <summary>Maps the Redis commands of requests to the libraries that send them.</summary>
internal static partial class RequestDependencies
{
    [GeneratedRegex(":(all$|user:|group:|connection:|internal:)", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex SignalRChannel { get; }

    /// <summary>Matches the version of FusionCache's format, which it adds to each key and to the channel of its backplane.</summary>
    [GeneratedRegex(@"^v\d:|:v\*$|__fc:|Backplane", RegexOptions.NonBacktracking)]
    private static partial Regex FusionCacheName { get; }

    /// <summary>Returns the dependencies of all requests to an app, including those in the apps that it calls.</summary>
    public static IEnumerable<Dependency> Find(DrillTimeline timeline, AppTimeline app) =>
        from command in app.Commands
        from sender in timeline.Apps
        where sender.Name == command.App
        from dependency in Find(sender, command)
        select dependency;

    /// <summary>Determines whether the resilience package is configured to bypass a dependency when Redis fails.</summary>
    public static bool FailsOpen(AppProfile app, Dependency dependency) => app.Features.HasFlag(AppFeatures.Resilience) && dependency switch
    {
        { Library: RedisLibrary.OutputCache } => true,
        { Library: RedisLibrary.HybridCache or RedisLibrary.DistributedCache, Key: { } key } =>
            (key.IsTag && !dependency.IsInvalidation) || (IsDeclared(app, key) && (!dependency.IsInvalidation || DefersInvalidations(app))),
        _ => false,
    };

    public static bool DefersInvalidations(AppProfile app) => app.GetSetting("DeferInvalidations").Contains(bool.TrueString);

    public static bool IsDeclared(AppProfile app, KeyUse key) =>
        app.GetSetting("CacheKeyPrefixes").Any(prefix => key.NameOrTag.StartsWith(prefix, StringComparison.Ordinal))
        || (!CachePrefixes.IsStateName(key.Name) && app.GetSetting("DisposableCaches")
            .Any(name => name == GetName(RedisLibrary.DistributedCache) || name == GetName(key.Library)));

    public static string GetName(RedisLibrary library) => library switch
    {
        RedisLibrary.Direct => "direct commands",
        RedisLibrary.OutputCache => "output caching",
        RedisLibrary.Session => "the session",
        RedisLibrary.DistributedCache => "IDistributedCache",
        _ => $"{library}",
    };

    private static IEnumerable<Dependency> Find(AppTimeline sender, RequestCommand command)
    {
        var (signal, features) = (command.Signal, sender.Profile.Features);
        bool IsFusionCache(string name) => features.HasFlag(AppFeatures.FusionCache) && FusionCacheName.IsMatch(name);
        if (signal.Pattern!.StartsWith(Signal.OutputCache, StringComparison.Ordinal))
        {
            return [new(command, RedisLibrary.OutputCache)];
        }

        if (signal.Command == "PUBLISH" && features.HasFlag(AppFeatures.SignalR) && SignalRChannel.IsMatch(signal.Pattern))
        {
            return [new(command, RedisLibrary.SignalR)];
        }

        var isCacheCommand = signal.IsDeletion || signal.Command is "HMGET" or "HGET" or "HMSET" or "HSET" or "EXPIRE";
        return sender.Keys.Where(key => isCacheCommand && key.Pattern == signal.Pattern)
            .Select(key => new Dependency(command, IsFusionCache(key.Name) ? RedisLibrary.FusionCache : key.Library, key))
            .DefaultIfEmpty(new(command, IsFusionCache(signal.Pattern) ? RedisLibrary.FusionCache : RedisLibrary.Direct));
    }
}
