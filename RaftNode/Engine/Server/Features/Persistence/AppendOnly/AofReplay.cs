using System.Text;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Loads the AOF by replaying its commands without a client connection.</summary>
internal sealed class AofReplay(ServerContext server)
{
    /// <summary>
    /// Loads all active files in the manifest into empty databases. If the last file ends with an incomplete command, it is truncated,
    /// provided that <c>aof-load-truncated</c> is enabled.
    /// </summary>
    /// <exception cref="AofException">A file is corrupt or missing.</exception>
    /// <exception cref="IOException">A file can't be read.</exception>
    public void Load(AofDirectory directory)
    {
        using var replay = new ReplayScope(server.State);
        var files = directory.Manifest.Files;
        foreach (var file in files)
        {
            var start = server.Time.GetTimestamp();
            Load(directory.GetPath(file), file.Name, isLast: file == files[^1]);
            server.Log.AofLoaded(
                file.Kind == AofFileKind.Base ? "base" : "incr", file.Name, server.Time.GetElapsedTime(start).TotalSeconds);
        }
    }

    private void Load(string path, string name, bool isLast)
    {
        long length;
        long offset;
        using (var stream = DataFiles.OpenRead(path))
        {
            length = stream.Length;
            stream.Position = LoadRdb(stream, name);
            offset = Replay(stream, name);
        }

        if (offset == length)
        {
            return;
        }

        if (!isLast || !server.Configuration.Aof.LoadsTruncated)
        {
            throw new AofException(
                $"Unexpected end of file reading the append only file {name}: the command at offset {offset} is incomplete. You can: "
                + "1) Make a backup of your AOF file, then use redis-check-aof --fix <filename.manifest>. "
                + "2) If it is the last file, set the 'aof-load-truncated' configuration option to yes and restart the server");
        }

        DataFiles.Truncate(path, offset);
        server.Log.AofTruncated(name, length, offset);
    }

    /// <summary>Loads the RDB preamble of an AOF file, if it has one.</summary>
    /// <returns>The file offset at which the preamble ends, or 0 if there is no preamble.</returns>
    private long LoadRdb(FileStream stream, string name)
    {
        Span<byte> head = stackalloc byte[RdbFormat.HeaderBytes];
        var isRdb = RdbFormat.IsFile(head[..stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)]);
        stream.Position = 0;
        if (!isRdb)
        {
            return 0;
        }

        try
        {
            var loader = new RdbLoader(stream, server.Databases, server.State, server.Configuration.Store, server.Configuration.Rdb)
            {
                KeepsExpired = true,
            };
            loader.LoadAll();
            Report(name, loader.Corrections);
            return loader.Position;
        }
        catch (RdbException exception)
        {
            throw new AofException($"Error reading the RDB base file {name}, AOF loading aborted: {exception.Message}", exception);
        }
    }

    /// <summary>Replays the commands in an AOF file.</summary>
    /// <returns>The file offset after the last complete command or transaction.</returns>
    private long Replay(FileStream stream, string name)
    {
        var reader = new AofReader(stream, name, stream.Position);
        var executor = new AofCommandExecutor(server, name);
        var end = reader.Offset;

        // Queue transactions here instead of running MULTI and EXEC, because the EXEC reply would hide a command that fails.
        List<(RespRequest Request, long Offset)>? transaction = null;
        for (var start = end; reader.TryRead(out var request); start = reader.Offset)
        {
            if (Is(request, "MULTI"u8))
            {
                transaction ??= [];
            }
            else if (transaction is null)
            {
                executor.Execute(request, start);
            }
            else if (Is(request, "EXEC"u8))
            {
                transaction.ForEach(queued => executor.Execute(queued.Request, queued.Offset));
                transaction = null;
            }
            else if (Is(request, "DISCARD"u8))
            {
                transaction = null;
            }
            else
            {
                // A corrupt EXEC must abort startup. Otherwise, the rest of the file would be truncated as an unfinished transaction.
                executor.CheckKnown(request, start);
                transaction.Add((request.Copy(), start));
            }

            end = transaction is null ? reader.Offset : end;
        }

        if (executor.Errors > 1)
        {
            server.Log.AofErrors(executor.Errors, name);
        }

        return transaction is null && !reader.IsTruncated ? reader.Offset : end;
    }

    private static bool Is(in RespRequest request, ReadOnlySpan<byte> command) =>
        request.Count == 1 && Ascii.EqualsIgnoreCase(request[0], command);

    private void Report(string name, IEnumerable<string> corrections)
    {
        foreach (var correction in corrections)
        {
            server.Log.DataAdapted(name, correction);
        }
    }
}
