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
    private readonly StorageModeCheck _modeCheck;

    public FileStorage(ServerContext server)
    {
        _server = server;
        _configuration = server.Configuration;
        var (state, time, log) = (server.State, server.Time, server.Log);
        var file = new DatabaseFile(server.Databases, state, _configuration.Store, _configuration.Rdb, _configuration.Snapshots, time, log);
        Saver = new Saver(server.Snapshots, file, _configuration.Snapshots, state, log);
        AppendOnlyLog = new AppendOnlyLog(
            _configuration, new AofReplay(server), new AofBaseWriter(_configuration, file, time), Saver, server.Snapshots,
            server.Propagation,
            state, time, log);
        Shutdown = new ServerShutdown(server, Saver, AppendOnlyLog);
        _modeCheck = new StorageModeCheck(_configuration, server.Databases, server.State, Saver, AppendOnlyLog);
    }

    public Saver Saver { get; }

    public AppendOnlyLog AppendOnlyLog { get; }

    public ServerShutdown Shutdown { get; }

    public string? WriteError =>
        Saver.WriteError ?? (AppendOnlyLog.Error is { } error ? $"MISCONF Errors writing to the AOF file: {error}" : null);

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
            _configuration.Snapshots.DirectoryPath, [_configuration.Snapshots.FileName, _configuration.Aof.FileName], _server.Log);
        if (_configuration.Raft.IsEnabled)
        {
            OpenForRaft();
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
        AppendOnlyLog.Restart();
        Saver.Status.IsScheduled |= _configuration.Snapshots.Rules.All.Count > 0;
    }

    public bool TryShutDown() => (!_server.State.IsDraining && Shutdown.TryAwaitReplicas()) || Shutdown.TryShutDown();

    public void Stop() => AppendOnlyLog.Stop();

    public void TryStop() => AppendOnlyLog.TryStop();

    public void Dispose() => AppendOnlyLog.Dispose();

    private void Load()
    {
        if (_configuration.Aof.IsEnabled)
        {
            AppendOnlyLog.Start();
        }
        else
        {
            AppendOnlyLog.StartDisabled(hasSnapshot: Saver.Load());
        }

        _modeCheck.CheckStandalone();
        Saver.Saved = AppendOnlyLog.OnSnapshotSaved;
        _configuration.Aof.EnabledChanging = AppendOnlyLog.SetEnabled;
    }

    private void OpenForRaft()
    {
        if (_configuration.Aof.IsEnabled)
        {
            throw new ConfigurationException(
                "appendonly can't be combined with raft.enabled because the Raft log already persists the data. Disable one of them");
        }

        _modeCheck.CheckNewNode();
        _configuration.Snapshots.Rules.TryApply([""]);
        _configuration.Aof.EnabledChanging = static isOn =>
        {
            if (isOn)
            {
                throw new SettingException("the AOF can't be enabled because the Raft log already persists the data");
            }
        };
    }
}
