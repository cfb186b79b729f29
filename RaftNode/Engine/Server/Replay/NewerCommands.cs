using System.Text;
using RedisLib.Resp;

namespace RaftNode.Server.Replay;

/// <summary>The commands and options that newer servers write into their logs, and that clients of this server cannot send.</summary>
/// <remarks>A method gets a request that the server has refused. It throws <see cref="FormatException"/> to refuse it too.</remarks>
internal static class NewerCommands
{
    private static readonly Dictionary<string, Action<RequestWords, ReplayedData>> Rows = new(StringComparer.OrdinalIgnoreCase)
    {
        ["lmovem"] = NewerLists.Move,
        ["restore-asking"] = static (words, data) => data.Run("RESTORE", words.Take(words.Left)),
    };

    /// <summary>Executes a request that the server has refused, if it is one of these.</summary>
    public static bool TryExecute(in RespRequest request, ReplayedData data) =>
        Find(request[0]) is { } method && data.TryApply(request, method);

    public static Action<RequestWords, ReplayedData>? Find(ReadOnlySpan<byte> name) =>
        Rows.GetValueOrDefault(Encoding.Latin1.GetString(name));
}
