using System.Text;

namespace RaftNode.Server.Replay;

/// <summary>Replays the list commands that appear in the logs of Redis 8.10.</summary>
internal static class CompatibilityListCommands
{
    /// <summary>Replays <c>LMOVEM source target (LEFT | RIGHT) (LEFT | RIGHT) [(COUNT | EXACTLY) count (OBO | BULK)]</c>.</summary>
    public static void Move(ReplayArguments arguments, ReplayContext data)
    {
        var (source, target) = (arguments.Take(), arguments.Take());
        var (from, to) = (arguments.TakeKeyword("LEFT", "RIGHT"), arguments.TakeKeyword("LEFT", "RIGHT"));
        var selector = arguments.TryTakeKeyword("COUNT", "EXACTLY");
        var (count, keepsOrder) = selector is null ? (1, false) : (arguments.TakeInteger(), arguments.TakeKeyword("OBO", "BULK") == "BULK");
        arguments.End();
        if (data.Run("LLEN", source).AsInt64() < (selector == "EXACTLY" ? count : 1))
        {
            return;
        }

        // Save the expiration time. If the source and the target are the same list, it can become empty temporarily and lose its TTL.
        var expiresAt = data.Run("PEXPIRETIME", target).AsInt64();
        var elements = data.Run(from == "LEFT" ? "LPOP" : "RPOP", source, ToBytes(count)).AsArray().Select(element => element.AsBytes());
        data.Run(to == "LEFT" ? "LPUSH" : "RPUSH", [target, .. keepsOrder && from == to ? elements.Reverse() : elements]);
        if (expiresAt > 0)
        {
            data.Run("PEXPIREAT", target, ToBytes(expiresAt));
        }
    }

    private static byte[] ToBytes(long number) => Encoding.ASCII.GetBytes($"{number}");
}
