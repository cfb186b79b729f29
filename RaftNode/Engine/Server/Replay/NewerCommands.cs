using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>Replays commands that newer Redis versions write to their logs but that clients of this server can't send.</summary>
/// <remarks>
/// A handler receives a request that the dispatcher has rejected. It throws <see cref="FormatException"/> if it can't handle the request
/// either.
/// </remarks>
internal static class NewerCommands
{
    private static readonly Dictionary<string, Action<RequestWords, ReplayedData>> Rows = new(StringComparer.OrdinalIgnoreCase)
    {
        ["lmovem"] = NewerLists.Move,
        ["restore-asking"] = static (words, data) => data.Run("RESTORE", words.Take(words.Left)),
    };

    /// <summary>Tries to execute a request that the dispatcher has rejected, using one of the compatibility handlers.</summary>
    public static bool TryExecute(in RespRequest request, ReplayedData data) =>
        Find(request[0]) is { } method && data.TryApply(request, method);

    public static Action<RequestWords, ReplayedData>? Find(ReadOnlySpan<byte> name) =>
        Rows.GetValueOrDefault(Encoding.Latin1.GetString(name));
}
