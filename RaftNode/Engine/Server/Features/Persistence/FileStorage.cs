using RaftNode.Server.Configuration;
using RaftNode.Server.Data;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Persists the server's data as RDB snapshots, an append-only file (AOF), or both.</summary>
internal sealed class FileStorage : IStorage
{
    private readonly ServerContext _server;
    private readonly ServerConfiguration _configuration;
    private readonly FormerData _formerData;

    public FileStorage(ServerContext server)
    {
        _server = server;
        _configuration = server.Configuration;
        var (state, time, log) = (server.State, server.Time, server.Log);
        var file = new DatabaseFile(server.Databases, state, _configuration.Store, _configuration.Rdb, _configuration.Snapshots, time, log);
        Saver = new Saver(server.Snapshots, file, _configuration.Snapshots, state, log);
        AppendOnlyLog = new AppendOnlyLog(
            _configuration, new AofReplay(server), new BaseFiles(_configuration, file, time), Saver, server.Snapshots, server.Propagation,
            state, time, log);
        Shutdown = new ServerShutdown(server, Saver, AppendOnlyLog);
        _formerData = new FormerData(_configuration, server.Databases, server.State, Saver, AppendOnlyLog);
    }

    public Saver Saver { get; }

    public AppendOnlyLog AppendOnlyLog { get; }

    public ServerShutdown Shutdown { get; }

    public string? WriteProblem =>
        Saver.WriteProblem ?? (AppendOnlyLog.Problem is { } problem ? $"MISCONF Errors writing to the AOF file: {problem}" : null);

    public SaveMetrics Saves
    {
        get
        {
            var status = Saver.Status;
            return new SaveMetrics(status.CurrentSeconds >= 0, status.HasSucceeded, status.LastSaveAt, status.LastSeconds, status.Changes);
        }
    }

    public AofStatus Log => AppendOnlyLog.Status;

    /// <summary>Loads the data at startup. A Raft node loads no RDB or AOF file here because its data is stored in the Raft log.</summary>
    public void Open()
    {
        TemporaryFiles.Remove(
            _configuration.Snapshots.Folder, [_configuration.Snapshots.FileName, _configuration.Aof.FileName], _server.Log);
        if (_configuration.Group.IsOn)
        {
            LeaveToGroup();
        }
        else
        {
            Load();
        }
    }

    /// <summary>Starts any AOF rewrite, background save or deferred shutdown that is due. Called on every server tick.</summary>
    public void Tick()
    {
        AppendOnlyLog.Tick();
        Saver.Tick();
        Shutdown.Tick();
    }

    public void BeforeReplies() => AppendOnlyLog.BeforeReplies();

    public void DataReplaced()
    {
        AppendOnlyLog.BeginAnew();
        Saver.Status.IsScheduled |= _configuration.Snapshots.Rules.All.Count > 0;
    }

    public bool TryEnd() => (!_server.State.IsDraining && Shutdown.TryAwaitReplicas()) || Shutdown.TryEnd();

    public void Stop() => AppendOnlyLog.Stop();

    public void TryStop() => AppendOnlyLog.TryStop();

    public void Dispose() => AppendOnlyLog.Dispose();

    private void Load()
    {
        if (_configuration.Aof.IsOn)
        {
            AppendOnlyLog.Start();
        }
        else
        {
            AppendOnlyLog.StartWithout(hasSnapshot: Saver.Load());
        }

        _formerData.CheckAlone();
        Saver.Saved = AppendOnlyLog.SnapshotSaved;
        _configuration.Aof.Turning = AppendOnlyLog.Turn;
    }

    private void LeaveToGroup()
    {
        if (_configuration.Aof.IsOn)
        {
            throw new ConfigurationException(
                "appendonly can't be combined with raft.enabled because the Raft log already persists the data. Disable one of them");
        }

        _formerData.CheckNewMember();
        _configuration.Snapshots.Rules.TryApply([""]);
        _configuration.Aof.Turning = static isOn =>
        {
            if (isOn)
            {
                throw new SettingException("the AOF can't be enabled because the Raft log already persists the data");
            }
        };
    }
}
