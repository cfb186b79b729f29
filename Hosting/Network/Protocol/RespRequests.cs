using System.Text;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Network.Protocol;

/// <summary>Encodes and finds requests on connections that don't use a client library.</summary>
internal static class RespRequests
{
    /// <summary>The number of arguments that precede the real command in <c>RAFT.ONCE session sequence acknowledged command</c>.</summary>
    private const int OnceArguments = 3;

    public static ReadOnlyMemory<byte> Encode(string[] words)
    {
        var writer = new RespWriter();
        writer.WriteArrayHeader(words.Length);
        Array.ForEach(words, writer.WriteBulkString);
        return writer.Written;
    }

    /// <summary>
    /// Determines whether a request for the given command starts in a chunk, which can begin anywhere in a client's stream. A request whose
    /// name is split across chunks is missed.
    /// </summary>
    public static bool ContainsCommand(ReadOnlySpan<byte> chunk, string command)
    {
        for (var start = chunk.IndexOf((byte)'*'); start >= 0; start = chunk.IndexOf((byte)'*'))
        {
            var arguments = new RespStrings(chunk[start..]);
            if (Ascii.EqualsIgnoreCase(ReadName(ref arguments), command) && !arguments.IsTruncated)
            {
                return true;
            }

            chunk = chunk[(start + 1)..];
        }

        return false;
    }

    /// <summary>Reads the command name, skipping the wrapper in which RedisLib sends writes to a Raft group.</summary>
    public static ReadOnlySpan<byte> ReadName(scoped ref RespStrings arguments)
    {
        var name = arguments.Next();
        return Ascii.EqualsIgnoreCase(name, "RAFT.ONCE"u8) ? arguments.After(OnceArguments) : name;
    }
}
