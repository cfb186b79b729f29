using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Server.Data;
using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Debugging;

/// <summary>Implements the DEBUG subcommands that inspect the dataset or generate test data.</summary>
internal sealed class DebugDataCommands(IReadOnlyList<Keyspace> databases, StoreState state, RdbSettings settings, ILogger log)
{
    /// <summary>The mask for a key's last access time, which Redis stores in 24 bits.</summary>
    private const uint AccessMask = (1 << 24) - 1;

    /// <summary>
    /// The maximum number of keys for which DEBUG POPULATE preallocates capacity. Beyond this, the index grows as keys are added.
    /// </summary>
    private const int MaxReserved = 1 << 20;

    private readonly DataDigest _digest = new(state.Objects);

    public IReadOnlyList<DebugSubcommand> Subcommands =>
    [
        new("DIGEST", 2, 2, ["DIGEST", "    Output a hex signature representing the current DB content."], ReplyDigest),
        new(
            "DIGEST-VALUE", 2, int.MaxValue,
            ["DIGEST-VALUE <key> [<key> ...]", "    Output a hex signature of the values of all the specified keys."],
            ReplyDigests),
        new(
            "HTSTATS", 3, 3, ["HTSTATS <dbid>", "    Return hash table statistics of the specified Redis database."],
            ReplyTableStatistics),
        new("LISTPACK", 3, 3, ["LISTPACK <key>", "    Show low level info about the listpack encoding of <key> in the log."], ShowListpack),
        new("OBJECT", 3, 3, ["OBJECT <key>", "    Show low level info about `key` and associated value."], ReplyObject),
        new(
            "POPULATE", 3, 5,
            [
                "POPULATE <count> [<prefix>] [<size>]",
                "    Create <count> string keys named key:<num>. If <prefix> is specified then",
                "    it is used instead of the 'key' prefix. These are not written to the AOF.",
            ],
            Populate),
    ];

    /// <summary>Looks up the entry of a key without checking its expiration. Returns an empty entry if the key doesn't exist.</summary>
    private static Entry Find(Keyspace database, ReadOnlySpan<byte> key) =>
        new(database.Keys.Find(key, HashIndex<EntryLayout>.ComputeHash(key)));

    private void ReplyDigest(CommandContext context) => Reply(context, _digest.Compute(databases));

    private void ReplyDigests(CommandContext context)
    {
        context.Reply.WriteArrayHeader(context.Count - 2);
        for (var i = 2; i < context.Count; i++)
        {
            var entry = Find(context.Database, context[i]);
            Reply(context, entry.IsNone ? new ValueDigest() : _digest.Compute(entry));
        }
    }

    private static void Reply(CommandContext context, ValueDigest digest) => Reply(context, digest.ToString());

    private static void Reply(CommandContext context, string line) => context.Reply.WriteSimpleString(Encoding.UTF8.GetBytes(line));

    private void ReplyTableStatistics(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var number))
        {
            return;
        }

        if (number < 0 || number >= databases.Count)
        {
            context.Fail("ERR Out of range database"u8);
            return;
        }

        var database = databases[(int)number];
        var text = $"[Dictionary HT]\n{TableStatistics.Format(database.Keys)}[Expires HT]\n{TableStatistics.Format(database.ExpiringKeys)}";
        context.Reply.WriteVerbatimString(Encoding.ASCII.GetBytes("txt:" + text));
    }

    private void ShowListpack(CommandContext context)
    {
        var entry = context.Database.Peek(context[2]);
        if (entry.IsNone)
        {
            context.Fail(Errors.NoSuchKey);
        }
        else if (!EncodingNames.GetName(entry).SequenceEqual("listpack"u8))
        {
            context.Fail("ERR Not a listpack encoded object."u8);
        }
        else
        {
            var listpack = new Listpack(entry.ValueBlock);
            log.Listpack(Encoding.UTF8.GetString(context[2]), listpack.TotalBytes, listpack.Count, Describe(listpack));
            context.Reply.WriteSimpleString("Listpack structure printed on stdout"u8);
        }
    }

    /// <summary>Formats the elements of a listpack, each prefixed with its byte offset.</summary>
    private static string Describe(Listpack listpack)
    {
        var text = new StringBuilder();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var position = Listpack.First; position < listpack.End; position = listpack.Next(position))
        {
            var element = listpack[position];
            var quote = element.IsNumber ? "" : "\"";
            text.Append(CultureInfo.InvariantCulture, $" {position}: {quote}{Encoding.UTF8.GetString(element.Text(scratch))}{quote}");
        }

        return text.ToString();
    }

    private void ReplyObject(CommandContext context)
    {
        var entry = Find(context.Database, context[2]);
        if (entry.IsNone)
        {
            context.Fail(Errors.NoSuchKey);
            return;
        }

        var length = DumpPayload.Measure(entry, state.Objects, settings);
        Reply(
            context,
            string.Create(
                CultureInfo.InvariantCulture,
                $"Value at:0x{entry.Block.Value:x} refcount:{ObjectCommands.GetRefCount(entry, state.AccessTracker.Settings)} "
                + $"encoding:{Encoding.ASCII.GetString(EncodingNames.GetName(entry))} "
                + $"serializedlength:{length} lru:{entry.Access & AccessMask} "
                + $"lru_seconds_idle:{ObjectCommands.GetIdleSeconds(entry, context)}{DescribeNodes(context, entry)}"));
    }

    private string DescribeNodes(CommandContext context, Entry entry)
    {
        if (entry.Type != DataType.List)
        {
            return "";
        }

        var list = new ListValue(entry, state.Objects);
        return string.Create(
            CultureInfo.InvariantCulture,
            $" ql_nodes:{list.NodeCount} ql_avg_node:{(double)list.Count / list.NodeCount:F2} "
            + $"ql_listpack_max:{context.Settings.ListMaxListpackSize}"
            + $" ql_compressed:0 ql_uncompressed_size:{list.NodeBytes}");
    }

    private static void Populate(CommandContext context)
    {
        if (!TryReadPositive(context, 2, out var count) || !TryReadSize(context, out var size))
        {
            return;
        }

        context.Database.Reserve((int)Math.Min(count, MaxReserved), expiringCount: 0);
        var prefix = context.Count > 3 ? Encoding.Latin1.GetString(context[3]) : "key";
        for (var number = 0L; number < count; number++)
        {
            var key = Encoding.Latin1.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{prefix}:{number}"));
            var position = context.Database.Locate(key);
            if (position.Entry.IsNone)
            {
                context.Database.SetString(position, key, CreateValue(number, size));
                context.SignalKeyReady(key);
            }
        }

        context.Reply.WriteOk();
    }

    /// <summary>
    /// Returns the value of a key generated by DEBUG POPULATE. If <paramref name="size"/> is positive, the value is truncated or
    /// zero-padded to that length.
    /// </summary>
    private static byte[] CreateValue(long number, int size)
    {
        var text = Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"value:{number}"));
        if (size > 0)
        {
            Array.Resize(ref text, size);
        }

        return text;
    }

    private static bool TryReadSize(CommandContext context, out int size)
    {
        size = 0;
        if (context.Count < 5)
        {
            return true;
        }

        if (!TryReadPositive(context, 4, out var requested))
        {
            return false;
        }

        if (requested > context.Settings.MaxStringBytes)
        {
            context.Fail(Errors.StringTooLong);
            return false;
        }

        size = (int)requested;
        return true;
    }

    private static bool TryReadPositive(CommandContext context, int index, out long number) =>
        context.TryReadAtLeast(index, 0, Errors.MustBePositive, out number);
}
