using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Keys;

/// <summary>
/// Implements DUMP and RESTORE, which serialize and deserialize a value in RDB format. See https://redis.io/docs/latest/commands/dump/
/// </summary>
internal sealed class DumpCommands(RdbSettings settings)
{
    private const int FirstOption = 4;

    public IEnumerable<Command> Definitions =>
    [
        new("dump", 2, CommandFlags.ReadOnly, KeySpecification.One, Dump)
        {
            Summary = "Return a serialized version of the value stored at the specified key.", Since = "2.6.0",
            Complexity = "O(N) where N is the serialized size of the value",
            Arguments = "key",
            Tips = ["nondeterministic_output"],
            Difference = "Returns an error if the value exceeds 2 GB before compression, because the payload is built in a single buffer.",
        },
        new("restore", -4, CommandFlags.Write | CommandFlags.DenyOutOfMemory, KeySpecification.One.WithUse(
            KeyUse.Overwrite | KeyUse.Update),
            Restore)
        {
            Summary = "Create a key using the provided serialized value, previously obtained using DUMP.", Since = "2.6.0",
            Complexity = "O(N) where N is the serialized size of the value, or O(N*log(N)) for a sorted set",
            Arguments = "key ttl:integer serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds:integer] [FREQ frequency:integer]",
            Categories = AclCategories.Dangerous | AclCategories.Keyspace,
            Difference = "Rejects a payload that contains a string or listpack larger than 1008 MB, "
                + "because a key and its value are stored in a single memory block.",
        },
    ];

    // The error for a value that is too large to serialize.
    private static ReadOnlySpan<byte> TooLong => "ERR value exceeds the maximum size of a DUMP payload"u8;

    private void Dump(CommandContext context)
    {
        var entry = context.Database.Find(context[1]);
        if (entry.IsNone)
        {
            context.Reply.WriteNull();
            return;
        }

        try
        {
            context.Reply.WriteBulkString(DumpPayload.Create(entry, context.State.Objects, settings));
        }
        catch (IOException)
        {
            context.Fail(TooLong);
        }
    }

    private void Restore(CommandContext context)
    {
        if (!TryReadOptions(context, out var options))
        {
            return;
        }

        if (!options.Replaces && !context.Database.Peek(context[1]).IsNone)
        {
            context.Fail("BUSYKEY Target key name already exists."u8);
            return;
        }

        if (!context.TryReadInteger(2, out var expiresAt))
        {
            return;
        }

        if (expiresAt < 0)
        {
            context.Fail("ERR Invalid TTL value, must be >= 0"u8);
            return;
        }

        if (expiresAt > 0 && !options.IsAbsolute)
        {
            expiresAt = unchecked(expiresAt + context.Now);
        }

        if (!DumpPayload.IsValid(context[3]))
        {
            context.Fail("ERR DUMP payload version or checksum are wrong"u8);
        }
        else
        {
            Restore(context, options, expiresAt);
        }
    }

    private void Restore(CommandContext context, Options options, long expiresAt)
    {
        var scratch = context.ScratchKeyspace ??= new Keyspace(context.State, context.Database.Number) { KeepsExpiredFields = true };
        byte[]? ownPayload;
        try
        {
            var entry = DumpPayload.Read(context[3], scratch, context[1], context.State, context.Settings);

            // Propagate the payload in the oldest RDB format that can hold the value. Hash field expiration times are propagated as
            // separate commands, because Redis and Valkey serialize them differently.
            var isConverted = DumpPayload.NeedsConversion(context[3])
                && (!context.State.IsReplaying || context.Propagation.ForwardsMessages);
            var version = RdbVersions.GetRequired(entry, context.State.Objects);
            version = version == RdbFormat.VersionWithFieldTtl ? RdbFormat.Version : version;
            ownPayload = isConverted ? DumpPayload.Create(entry, context.State.Objects, settings, version) : null;
        }
        catch (IOException)
        {
            scratch.Remove(context[1]);
            context.Fail(TooLong);
            return;
        }
        catch (RdbException exception)
        {
            context.Fail(exception.IsUnsupported ? $"ERR Bad data format: {exception.Reason}" : "ERR Bad data format");
            return;
        }

        var existed = context.Database.Remove(context[1]);
        if (expiresAt != 0 && context.State.IsExpired(expiresAt))
        {
            scratch.Remove(context[1]);
            HandleExpired(context, existed);
        }
        else
        {
            // Use the entry that the move returns. Looking up the key again would remove its expired elements and propagate that removal
            // before the RESTORE.
            Finish(context, scratch.MoveTo(context.Database, scratch.Locate(context[1]), context[1]), options, expiresAt, ownPayload);
        }

        context.Reply.WriteOk();
    }

    private static void HandleExpired(CommandContext context, bool existed)
    {
        if (existed)
        {
            context.Propagation.AddDelete(context[1]);
            context.Changed(context[1], KeyEvents.Generic, "del"u8);
        }
    }

    private static void Finish(CommandContext context, Entry entry, Options options, long expiresAt, byte[]? ownPayload)
    {
        entry.Access = context.State.AccessTracker.Restore(options.IdleSeconds, (int?)options.Frequency, context.Now);
        if (expiresAt != 0)
        {
            context.Database.SetExpiry(entry, expiresAt);
        }

        if (ownPayload is not null || (expiresAt != 0 && !options.IsAbsolute))
        {
            Propagate(context, expiresAt, ownPayload ?? context[3]);
        }

        if (ownPayload is not null && entry.Encoding == DataEncoding.TableWithTtls)
        {
            PropagateFieldExpiration(context, new HashValue(entry, context.State.Objects));
        }

        context.Changed(context[1], KeyEvents.Generic, "restore"u8);
    }

    private static void PropagateFieldExpiration(CommandContext context, HashValue hash) => hash.ForEach((field, _) =>
    {
        if (hash.GetExpiry(field) is > 0 and var endsAt)
        {
            var request = context.Propagation.Add(6);
            request.WriteBulkString("HPEXPIREAT"u8);
            request.WriteBulkString(context[1]);
            request.WriteBulkInteger(endsAt);
            request.WriteBulkString("FIELDS"u8);
            request.WriteBulkInteger(1);
            request.WriteBulkString(field);
        }
    });

    private static void Propagate(CommandContext context, long expiresAt, ReadOnlySpan<byte> payload)
    {
        var request = context.Propagation.Add(context.Count + 1);
        for (var i = 0; i < context.Count; i++)
        {
            if (i == 2)
            {
                request.WriteBulkInteger(expiresAt);
            }
            else
            {
                request.WriteBulkString(i == 3 ? payload : context[i]);
            }
        }

        request.WriteBulkString("ABSTTL"u8);
    }

    private static bool TryReadOptions(CommandContext context, out Options options)
    {
        options = default;
        for (var i = FirstOption; i < context.Count; i++)
        {
            var hasMore = i + 1 < context.Count;
            if (context.Is(i, "REPLACE"u8))
            {
                options.Replaces = true;
            }
            else if (context.Is(i, "ABSTTL"u8))
            {
                options.IsAbsolute = true;
            }
            else if (hasMore && options.Frequency is null && context.Is(i, "IDLETIME"u8))
            {
                if (!TryRead(context, ++i, long.MaxValue, "ERR Invalid IDLETIME value, must be >= 0"u8, out options.IdleSeconds))
                {
                    return false;
                }
            }
            else if (hasMore && options.IdleSeconds is null && context.Is(i, "FREQ"u8))
            {
                if (!TryRead(
                    context,
                    ++i,
                    KeyAccessTracker.MaxFrequency,
                    "ERR Invalid FREQ value, must be >= 0 and <= 255"u8,
                    out options.Frequency))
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

        return true;
    }

    private static bool TryRead(CommandContext context, int index, long max, ReadOnlySpan<byte> error, out long? number)
    {
        number = null;
        if (!context.TryReadInteger(index, out var read))
        {
            return false;
        }

        if (read < 0 || read > max)
        {
            context.Fail(error);
            return false;
        }

        number = read;
        return true;
    }

    private struct Options
    {
        public bool Replaces;
        public bool IsAbsolute;
        public long? IdleSeconds;
        public long? Frequency;
    }
}
