using System.Text;
using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Error replies shared by multiple commands. Errors that Redis also sends use the same text, because clients depend on it.
/// </summary>
internal static class Errors
{
    /// <summary>The generic error prefix that most errors start with.</summary>
    private const string Code = "ERR ";

    public static ReadOnlySpan<byte> WrongType => "WRONGTYPE Operation against a key holding the wrong kind of value"u8;

    public static ReadOnlySpan<byte> Syntax => "ERR syntax error"u8;

    public static ReadOnlySpan<byte> NotAnInteger => "ERR value is not an integer or out of range"u8;

    public static ReadOnlySpan<byte> NotAnInt32 => "ERR value is out of range, value must between -2147483648 and 2147483647"u8;

    public static ReadOnlySpan<byte> NotACount =>
        "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8;

    public static ReadOnlySpan<byte> NotAFloat => "ERR value is not a valid float"u8;

    public static ReadOnlySpan<byte> OutOfRange => "ERR value is out of range"u8;

    public static ReadOnlySpan<byte> MustBePositive => "ERR value is out of range, must be positive"u8;

    public static ReadOnlySpan<byte> NotFinite => "ERR increment would produce NaN or Infinity"u8;

    public static ReadOnlySpan<byte> NoSuchKey => "ERR no such key"u8;

    public static ReadOnlySpan<byte> Overflow => "ERR increment or decrement would overflow"u8;

    public static ReadOnlySpan<byte> DecrementOverflow => "ERR decrement would overflow"u8;

    public static ReadOnlySpan<byte> StringTooLong => "ERR string exceeds maximum allowed size (proto-max-bulk-len)"u8;

    public static ReadOnlySpan<byte> OffsetOutOfRange => "ERR offset is out of range"u8;

    public static ReadOnlySpan<byte> SameObject => "ERR source and destination objects are the same"u8;

    public static ReadOnlySpan<byte> DatabaseOutOfRange => "ERR DB index is out of range"u8;

    public const string NotAuthenticated = "NOAUTH Authentication required.";

    public const string OutOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";

    public const string NotForMonitors = "ERR Replica can't interact with the keyspace";

    public static string InvalidExpireTime(string command) => $"ERR invalid expire time in '{command}' command";

    public const string NotInTransaction = "ERR Command not allowed inside a transaction";

    /// <summary>Returns the error message without the generic <c>ERR</c> prefix.</summary>
    public static string WithoutCode(string error) => error.StartsWith(Code, StringComparison.Ordinal) ? error[Code.Length..] : error;

    public static string WrongArity(string command) => $"ERR wrong number of arguments for '{command}' command";

    public static string OnlySubscriptions(string command) =>
        $"ERR Can't execute '{command}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context";

    public static string SubcommandSyntax(ReadOnlySpan<byte> given, Command command) =>
        $"ERR unknown subcommand or wrong number of arguments for '{Quote(given, MaxQuotedBytes)}'. "
        + $"Try {command.Name.Split('|')[0].ToUpperInvariant()} HELP.";

    /// <summary>
    /// The maximum number of bytes of the command name, and of the arguments, that an "unknown command" error quotes. Redis uses the same
    /// limit.
    /// </summary>
    private const int MaxQuotedBytes = 128;

    public static string UnknownCommand(in RespRequest request, CommandTable table)
    {
        if (table.Find(request[0]) is { } container)
        {
            return $"ERR unknown subcommand '{Quote(request[1], MaxQuotedBytes)}'. Try {container.Name.ToUpperInvariant()} HELP.";
        }

        var name = Quote(request[0], MaxQuotedBytes);
        if (name.StartsWith("raft.", StringComparison.OrdinalIgnoreCase) && table.Full.Find("raft.cluster"u8) is null)
        {
            return $"ERR unknown command '{name}' because Raft is disabled: start the server with 'raft.enabled yes'";
        }

        var arguments = new StringBuilder();
        for (var i = 1; i < request.Count && arguments.Length < MaxQuotedBytes; i++)
        {
            var text = Quote(request[i], MaxQuotedBytes - arguments.Length);
            arguments.Append('\'').Append(text).Append("' ");
        }

        return $"ERR unknown command '{name}', with args beginning with: {arguments}";
    }

    /// <summary>
    /// Decodes a request argument so that it can be quoted in an error, stopping at the first NUL byte. Latin-1 is used so that each byte
    /// maps to one character.
    /// </summary>
    public static string Quote(ReadOnlySpan<byte> bytes, int maxBytes = int.MaxValue)
    {
        var end = bytes.IndexOf((byte)0);
        var text = end < 0 ? bytes : bytes[..end];
        return Encoding.Latin1.GetString(text[..Math.Min(text.Length, maxBytes)]);
    }

    /// <summary>Encodes an error as Latin-1, so that quoted request arguments keep their original bytes.</summary>
    public static byte[] GetBytes(string error) => Encoding.Latin1.GetBytes(error);
}
