using System.Text;

namespace RaftNode.Server.Replay;

/// <summary>Replays the list commands that appear in the logs of Redis 8.10.</summary>
internal static class NewerLists
{
    /// <summary>Replays <c>LMOVEM source target (LEFT | RIGHT) (LEFT | RIGHT) [(COUNT | EXACTLY) count (OBO | BULK)]</c>.</summary>
    public static void Move(RequestWords words, ReplayedData data)
    {
        var (source, target) = (words.Take(), words.Take());
        var (from, to) = (words.TakeKeyword("LEFT", "RIGHT"), words.TakeKeyword("LEFT", "RIGHT"));
        var selector = words.TryTakeKeyword("COUNT", "EXACTLY");
        var (count, keepsOrder) = selector is null ? (1, false) : (words.TakeInteger(), words.TakeKeyword("OBO", "BULK") == "BULK");
        words.End();
        if (data.Run("LLEN", source).AsInt64() < (selector == "EXACTLY" ? count : 1))
        {
            return;
        }

        // Save the expiration time. If the source and the target are the same list, it can become empty temporarily and lose its TTL.
        var expiresAt = data.Run("PEXPIRETIME", target).AsInt64();
        var elements = data.Run(from == "LEFT" ? "LPOP" : "RPOP", source, TextOf(count)).AsArray().Select(element => element.AsBytes());
        data.Run(to == "LEFT" ? "LPUSH" : "RPUSH", [target, .. keepsOrder && from == to ? elements.Reverse() : elements]);
        if (expiresAt > 0)
        {
            data.Run("PEXPIREAT", target, TextOf(expiresAt));
        }
    }

    private static byte[] TextOf(long number) => Encoding.ASCII.GetBytes($"{number}");
}
