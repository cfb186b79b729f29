using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Holds the content of a data file. Only a snapshot has a replication ID and an offset.</summary>
internal sealed record Dataset(Write? Data, string? ReplicationId = null, long Offset = 0, bool IsDamaged = false);

/// <summary>Models the append-only file (AOF) and the snapshots of a Redis server.</summary>
internal sealed class RedisStorage(RedisServer server)
{
    public const string SnapshotPath = "dump.rdb";
    public const string AofPath = "appendonlydir/appendonly.aof.1.base.rdb";
    private const string ManifestPath = "appendonlydir/appendonly.aof.manifest";
    private const int HeaderSize = 88;

    /// <summary>The longest time for which Redis postpones writing to the AOF while a flush is in progress.</summary>
    private const int MaxWriteDelay = 2000;

    private DiskFile? _aof;
    private long? _bufferedSince;
    private int _rewrite;

    public bool IsAofOn => server.Get("appendonly") == "yes";

    /// <summary>Gets a value indicating whether the AOF is outdated until a rewrite finishes.</summary>
    public bool AwaitsFirstRewrite => IsAofOn && _aof is null;

    public bool IsRewriting { get; private set; }

    public bool HasRewriteFailed { get; private set; }

    public bool HasWriteFailed { get; private set; }

    public bool HasSaveFailed { get; private set; }

    public bool RejectsWrites => HasWriteFailed || (HasSaveFailed && HasSavePoints);

    /// <summary>Gets or sets the number of changes since the last snapshot.</summary>
    public long Changes { get; set; }

    public long LastSave { get; private set; }

    public bool HasSavePoints => server.Get("save").Length > 0;

    private Disk Disk => server.Node.Disk;

    private long Now => server.Node.World.Scheduler.Now;

    /// <summary>Returns the copy that a node's files have. A snapshot counts only if it's from the last shutdown.</summary>
    public static Write? ReadFiles(SimulatedNode node) =>
        ((node.Disk.Find(AofPath) ?? (node.HasFinalSnapshot ? node.Disk.Find(SnapshotPath) : null))?.Content as Dataset)?.Data;

    /// <summary>Returns the size of an AOF, in which each write takes as many bytes as in the replication stream.</summary>
    public static long GetSize(Write? data) => HeaderSize + ((data?.Depth ?? 0) * RedisReplication.WriteSize);

    /// <summary>Returns the data to start with, or null if the server can't start. With an AOF, Redis ignores any snapshot.</summary>
    public Dataset? Load()
    {
        LastSave = Now;
        if (!IsAofOn)
        {
            return Disk.Find(SnapshotPath)?.Content as Dataset ?? new(null);
        }

        _aof = Disk.Find(ManifestPath) is null ? CreateAof(null) : Disk.Find(AofPath);
        return (Dataset?)_aof?.Content;
    }

    public void Append()
    {
        Changes++;
        if (_aof is not null)
        {
            _bufferedSince ??= Now;
            WriteBuffer(force: server.Get("appendfsync") == "always");
        }
    }

    /// <summary>Performs the work that Redis does once per second.</summary>
    public void Tick()
    {
        _aof?.Flush();
        WriteBuffer(force: false);
        if (AwaitsFirstRewrite && !IsRewriting)
        {
            Rewrite();
        }

        if (HasSavePoints && Changes > 0 && Now - LastSave > int.Parse(server.Get("save").Split(' ')[0]) * 1000)
        {
            Save();
        }
    }

    public bool Save()
    {
        HasSaveFailed = Disk.Save(SnapshotPath, server.Replication.CreateSnapshot()) is null;
        (Changes, LastSave) = HasSaveFailed ? (Changes, LastSave) : (0, Now);
        return !HasSaveFailed;
    }

    /// <summary>Stops appending to the AOF, which stays on the disk, and cancels any rewrite.</summary>
    public void CloseAof()
    {
        WriteBuffer(force: true);
        _aof?.Flush();
        (_aof, _bufferedSince, IsRewriting, HasWriteFailed) = (null, null, false, false);
        _rewrite++;
    }

    public void Rewrite()
    {
        var rewrite = ++_rewrite;
        IsRewriting = true;
        server.Process.After(server.Node.World.Options.RewriteTime + Disk.Delay, () =>
        {
            if (rewrite == _rewrite)
            {
                var file = CreateAof(server.Data);
                (IsRewriting, HasRewriteFailed, _aof) = (false, file is null, IsAofOn ? file ?? _aof : null);
                server.Node.World.Scheduler.Log(server.Process.Name, $"rewrote its AOF: {(file is null ? "the disk is full" : "OK")}");
            }
        });
    }

    /// <summary>Saves the data before a shutdown, and returns false if Redis would keep running instead.</summary>
    public bool Finish()
    {
        if (AwaitsFirstRewrite && IsRewriting)
        {
            return false;
        }

        WriteBuffer(force: true);
        _aof?.Flush();
        server.Node.HasFinalSnapshot = HasSavePoints && Save();
        return !HasSavePoints || server.Node.HasFinalSnapshot;
    }

    private DiskFile? CreateAof(Write? data) =>
        Disk.Save(ManifestPath, "file appendonly.aof.1.base.rdb seq 1 type b\n") is null ? null : Disk.Save(AofPath, new Dataset(data));

    private void WriteBuffer(bool force)
    {
        if (_aof is null || _bufferedSince is not { } since || (!force && Now - since < Math.Min(Disk.Delay, MaxWriteDelay / 2)))
        {
            return;
        }

        var flushesEachWrite = server.Get("appendfsync") == "always";
        HasWriteFailed = Disk.IsFull;
        if (!HasWriteFailed)
        {
            _bufferedSince = null;
            _aof.Write(new Dataset(server.Data));
            if (flushesEachWrite)
            {
                _aof.Flush();
            }
        }
        else if (flushesEachWrite)
        {
            server.Crash("Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting...");
        }
    }
}
