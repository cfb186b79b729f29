using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>
/// Implements LCS, which finds the longest common subsequence of two strings. See https://redis.io/docs/latest/commands/lcs/
/// </summary>
internal static class LcsCommand
{
    /// <summary>
    /// The size, in bytes, of a cell in the dynamic programming table that Redis uses. This value is used to enforce the same input size
    /// limit as Redis.
    /// </summary>
    /// <remarks>
    /// This server needs less memory than Redis, but the computation still blocks all clients, so the limit applies regardless of the
    /// options.
    /// </remarks>
    private const int BytesPerCell = sizeof(int);

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("lcs", -3, CommandFlags.ReadOnly, new KeySpecification(KeyRange.At(1, last: 1)), Execute)
        {
            Summary = "Find longest common substring", Since = "7.0.0", Complexity = "O(N*M) where N and M are the lengths of the strings",
            Arguments = "key1:key key2:key [LEN] [IDX] [MINMATCHLEN len:integer] [WITHMATCHLEN]",
        },
    ];

    private static void Execute(CommandContext context)
    {
        var (firstEntry, secondEntry) = (context.Database.Find(context[1]), context.Database.Find(context[2]));
        if (!IsString(firstEntry) || !IsString(secondEntry))
        {
            context.Fail("ERR The specified keys must contain string values"u8);
            return;
        }

        if (!TryReadOptions(context, out var options))
        {
            return;
        }

        Span<byte> firstScratch = stackalloc byte[IntegerText.MaxBytes];
        Span<byte> secondScratch = stackalloc byte[IntegerText.MaxBytes];
        var first = firstEntry.IsNone ? [] : StringValues.GetText(firstEntry, firstScratch);
        var second = secondEntry.IsNone ? [] : StringValues.GetText(secondEntry, secondScratch);
        if ((first.Length + 1L) * (second.Length + 1L) * BytesPerCell > context.Settings.MaxStringBytes)
        {
            context.Fail("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len"u8);
            return;
        }

        var common = new LongestCommonSubsequence(first, second, findsMatches: !options.IsLength);
        if (options.IsLength)
        {
            context.Reply.WriteInteger(common.Length);
        }
        else if (options.IsIndexes)
        {
            ReplyIndexes(context, common, options);
        }
        else
        {
            context.Reply.WriteBulkString(GetText(common, first));
        }
    }

    private static bool IsString(Entry entry) => entry.IsNone || entry.Type == DataType.String;

    private static byte[] GetText(LongestCommonSubsequence common, ReadOnlySpan<byte> first)
    {
        var text = new byte[common.Length];
        var end = text.Length;
        foreach (var match in common.Matches)
        {
            end -= match.Length;
            first.Slice(match.First, match.Length).CopyTo(text.AsSpan(end));
        }

        return text;
    }

    private static void ReplyIndexes(CommandContext context, LongestCommonSubsequence common, Options options)
    {
        var matches = common.Matches.Where(match => match.Length >= options.MinMatchLength).ToList();
        var reply = context.Reply;
        reply.WriteMapHeader(2);
        reply.WriteBulkString("matches"u8);
        reply.WriteArrayHeader(matches.Count);
        foreach (var match in matches)
        {
            reply.WriteArrayHeader(options.HasMatchLengths ? 3 : 2);
            WriteRange(context, match.First, match.Length);
            WriteRange(context, match.Second, match.Length);
            if (options.HasMatchLengths)
            {
                reply.WriteInteger(match.Length);
            }
        }

        reply.WriteBulkString("len"u8);
        reply.WriteInteger(common.Length);
    }

    private static void WriteRange(CommandContext context, int start, int length)
    {
        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteInteger(start);
        context.Reply.WriteInteger(start + length - 1);
    }

    private static bool TryReadOptions(CommandContext context, out Options options)
    {
        options = default;
        for (var i = 3; i < context.Count; i++)
        {
            if (context.Is(i, "IDX"u8))
            {
                options.IsIndexes = true;
            }
            else if (context.Is(i, "LEN"u8))
            {
                options.IsLength = true;
            }
            else if (context.Is(i, "WITHMATCHLEN"u8))
            {
                options.HasMatchLengths = true;
            }
            else if (context.Is(i, "MINMATCHLEN"u8) && i + 1 < context.Count)
            {
                if (!context.TryReadInteger(++i, out options.MinMatchLength))
                {
                    return false;
                }
            }
            else
            {
                context.Fail(Errors.Syntax);
                return false;
            }
        }

        if (options.IsIndexes && options.IsLength)
        {
            context.Fail("ERR If you want both the length and indexes, please just use IDX."u8);
            return false;
        }

        return true;
    }

    private struct Options
    {
        public bool IsIndexes;
        public bool IsLength;
        public bool HasMatchLengths;
        public long MinMatchLength;
    }
}
