using System.Net;
using RaftNode.Commands;
using RaftNode.Commands.Keys;
using RaftNode.Persistence.Rdb;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.KeyTransfer;

/// <summary>
/// Implements MIGRATE, which sends keys to another server with RESTORE and deletes each key only after the target acknowledges it. As in
/// Redis, the command blocks the server, so no client can modify a key during the transfer.
/// </summary>
internal sealed class MigrateCommand(ServerCore server)
{
    /// <summary>The timeout to use if the requested timeout is zero or negative. The value matches Redis.</summary>
    private const int DefaultTimeoutMilliseconds = 1000;

    /// <summary>
    /// The maximum number of keys per batch. Replies are read only after the whole batch is sent, so they must fit in the socket buffers.
    /// </summary>
    private const int MaxBatchKeys = 256;

    /// <summary>
    /// The size in bytes at which a batch is sent, which limits the memory used for serialized values. The last value in a batch can exceed
    /// this limit.
    /// </summary>
    private const int BatchBytes = 1024 * 1024;

    public Command Definition => new("migrate", -6, CommandFlags.Write, MigrateRequest.KeySpecification, Migrate)
    {
        Summary = "Move keys to another server", Since = "2.6.0", Complexity = "O(N) where N is the total size of the values",
        Arguments = "host port:integer (key | \"\") destination-db:integer timeout:integer [COPY] [REPLACE] "
            + "[AUTH password | AUTH2 (username password)] [KEYS key...]",
        Categories = AclCategories.Keyspace | AclCategories.Dangerous, Tips = ["nondeterministic_output"],
        Difference = "Opens a new connection for each call. In a Raft group, it fails with `IOERR` after three quarters of "
            + "`raft.election-timeout`. See [Move keys with MIGRATE](raftnode.md#move-keys-with-migrate).",
    };

    private void Migrate(CommandContext context)
    {
        var request = new MigrateRequest(context.Request);
        if ((((Session)context.Client).IsReplay ? "ERR MIGRATE can't be replayed from a log" : request.Error) is { } error)
        {
            context.Fail(error);
            return;
        }

        if (!context.TryReadInteger(5, out var timeout) || !context.TryReadInteger(4, out var database))
        {
            return;
        }

        if (Array.TrueForAll(request.Keys, key => context.Database.Inspect(context[key]).IsNone))
        {
            context.Reply.WriteSimpleString("NOKEY"u8);
            return;
        }

        if (!int.TryParse(context[2], out var port) || port is < 1 or > IPEndPoint.MaxPort)
        {
            context.Fail("ERR Invalid port"u8);
            return;
        }

        var host = Errors.Quote(context[1]);
        try
        {
            var idleTimeout = TimeSpan.FromMilliseconds(timeout > 0 ? Math.Min(timeout, int.MaxValue) : DefaultTimeoutMilliseconds);
            using var target = new TargetConnection(server.Machine, server.Settings, server.Time, idleTimeout, GetRaftTimeLeft());
            target.Connect(host, port);
            if ((Prepare(context, request, database, target) ?? Transfer(context, request, target)) is { } rejection)
            {
                context.Fail($"ERR Target instance replied with error: {rejection}");
            }
            else
            {
                context.Reply.WriteOk();
            }
        }
        catch (IOException exception)
        {
            context.Fail($"IOERR error or timeout with the target instance: {exception.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>
    /// Returns how long the command may block a Raft leader before followers could start an election, or null on a standalone server. The
    /// time is measured from the start of the event loop iteration, so pipelined commands share the same budget.
    /// </summary>
    private TimeSpan? GetRaftTimeLeft()
    {
        var elapsed = Math.Max(0, server.Time.GetUtcNow().ToUnixTimeMilliseconds() - server.State.RealNow);
        var group = server.Configuration.Raft;
        return group.IsEnabled ? TimeSpan.FromMilliseconds((group.ElectionMilliseconds * 3L / 4) - elapsed) : null;
    }

    /// <summary>
    /// Authenticates with the target server and selects the database before any keys are sent. Returns the target's error reply, or null on
    /// success.
    /// </summary>
    private static string? Prepare(CommandContext context, MigrateRequest request, long database, TargetConnection target)
    {
        var commands = new RespWriter(RespVersion.Resp2);
        if (request.Credentials.Length > 0)
        {
            commands.WriteArrayHeader(1 + request.Credentials.Length);
            commands.WriteBulkString("AUTH"u8);
            Array.ForEach(request.Credentials, position => commands.WriteBulkString(context[position]));
        }

        commands.WriteArrayHeader(2);
        commands.WriteBulkString("SELECT"u8);
        commands.WriteBulkInteger(database);
        target.Send(commands.Written.Span);
        return (request.Credentials.Length > 0 ? target.ReadError() : null) ?? target.ReadError();
    }

    /// <summary>Sends the keys to the target server in batches. Returns the target's first error reply, or null on success.</summary>
    private string? Transfer(CommandContext context, MigrateRequest request, TargetConnection target)
    {
        var commands = new RespWriter(RespVersion.Resp2);
        var batch = new List<int>();
        string? firstError = null;
        for (var next = 0; next < request.Keys.Length; batch.Clear(), commands.Clear())
        {
            for (; next < request.Keys.Length && batch.Count < MaxBatchKeys && commands.WrittenCount < BatchBytes; next++)
            {
                if (TryWriteRestore(context, context[request.Keys[next]], request.Replaces, commands))
                {
                    batch.Add(request.Keys[next]);
                }
            }

            target.Send(commands.Written.Span);
            foreach (var key in batch)
            {
                var error = target.ReadError();
                firstError ??= error;
                if (error is null && !request.Copies && context.Database.Remove(context[key]))
                {
                    context.Propagation.AddDelete(context[key]);
                    context.Changed(context[key], KeyEvents.Generic, "del"u8);
                }
            }
        }

        return firstError;
    }

    /// <summary>Writes the RESTORE command for a key. Returns false if the key doesn't exist.</summary>
    private bool TryWriteRestore(CommandContext context, ReadOnlySpan<byte> key, bool replaces, RespWriter commands)
    {
        var entry = context.Database.Find(key);
        if (entry.IsNone)
        {
            return false;
        }

        commands.WriteArrayHeader(replaces ? 5 : 4);
        commands.WriteBulkString("RESTORE"u8);
        commands.WriteBulkString(key);
        commands.WriteBulkInteger(entry.ExpiresAt == 0 ? 0 : Math.Max(1, entry.ExpiresAt - context.Now));
        commands.WriteBulkString(DumpPayload.Create(entry, context.State.Objects, server.Configuration.Rdb));
        if (replaces)
        {
            commands.WriteBulkString("REPLACE"u8);
        }

        return commands.IsOverflowed ? throw new IOException("a value is too large to send") : true;
    }
}
