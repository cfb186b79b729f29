using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>Replays commands that newer Redis versions write to their logs but that clients of this server can't send.</summary>
/// <remarks>
/// A handler receives a request that the dispatcher has rejected. It throws <see cref="FormatException"/> if it can't handle the request
/// either.
/// </remarks>
internal static class CompatibilityCommands
{
    private static readonly Dictionary<string, Action<ReplayArguments, ReplayContext>> Handlers = new(StringComparer.OrdinalIgnoreCase)
    {
        ["lmovem"] = CompatibilityListCommands.Move,
        ["restore-asking"] = static (arguments, data) => data.Run("RESTORE", arguments.Take(arguments.Remaining)),
    };

    /// <summary>Tries to execute a request that the dispatcher has rejected, using one of the compatibility handlers.</summary>
    public static bool TryExecute(in RespRequest request, ReplayContext data) =>
        Find(request[0]) is { } method && data.TryApply(request, method);

    public static Action<ReplayArguments, ReplayContext>? Find(ReadOnlySpan<byte> name) =>
        Handlers.GetValueOrDefault(Encoding.Latin1.GetString(name));
}
