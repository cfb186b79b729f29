using System.Diagnostics;
using System.Reflection;
using RedisLib;
using StackExchange.Redis;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Finds the line of the user's code that is calling Redis.</summary>
internal static class CallSite
{
    private static readonly Assembly[] Infrastructure =
        [typeof(CallSite).Assembly, typeof(ConnectionMultiplexer).Assembly, typeof(RedisOptions).Assembly];

    /// <summary>Returns text such as <c>Basket.cs:12</c>, followed by the library's class if a library makes the call.</summary>
    /// <param name="actor">The calling actor. Its last known line is used if the stack has no user code.</param>
    /// <param name="scenario">The assembly of the scenario, which is the user's code even if its source files are elsewhere.</param>
    public static string Find(Actor? actor, Assembly scenario)
    {
        // Ignore the frames below ExecutionContext. They belong to the code that completed the awaited task.
        var frames = new StackTrace(fNeedFileInfo: true).GetFrames().Select(frame => (Frame: frame, Type: frame.GetMethod()?.DeclaringType))
            .TakeWhile(one => one.Type != typeof(ExecutionContext))
            .Where(one => one.Type is { } type && !Infrastructure.Contains(type.Assembly)
                && type.Namespace?.Split('.')[0] != nameof(System)).ToArray();
        var user = Array.FindIndex(
            frames, one => one.Frame.GetFileName() is { } file && (one.Type!.Assembly == scenario || File.Exists(file)));
        var line = user < 0
            ? actor?.LastLine
            : $"{Path.GetFileName(frames[user].Frame.GetFileName())}:{frames[user].Frame.GetFileLineNumber()}";
        actor?.LastLine = line;
        return user == 0 || frames.Length == 0 ? line ?? string.Empty : $"{line} ({GetOutermost(frames[0].Type!).Name})".TrimStart();
    }

    private static Type GetOutermost(Type type) => type.DeclaringType is { } outer ? GetOutermost(outer) : type;
}
