using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Tracks the position of this node's data, and keeps the record on its volume from claiming more than the files have.</summary>
internal sealed class Copy(Node node, Persistence persistence, BallotFile ballots)
{
    /// <summary>The delay of the replication stream above which a replica counts as lagging.</summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromMilliseconds(250);

    private CopyRecord? _record;
    private ServerState? _lastLoaded;

    /// <summary>The oldest write that a heartbeat has reported and that the server doesn't have yet, and the time of that report.</summary>
    private (Position Write, TimeSpan Since)? _awaited;
    private bool _wasLagging;
    private TimeSpan _heardAt;
    private bool _sawExit;

    /// <summary>The position and received AOF size at the time when the primary exited. Valid until the position changes.</summary>
    private (Position Position, long AofSize)? _atExit;

    /// <summary>The size of this former primary's AOF before its server was started, or 0.</summary>
    private long _restoredAofSize;

    /// <summary>The server's replication ID when it was attached to <see cref="Followed"/>, or null once it has synchronized.</summary>
    private string? _historyBeforeSync;

    public Position Position { get; private set; }

    /// <inheritdoc cref="CopyStatus.Source"/>
    public string? Source { get; private set; }

    /// <inheritdoc cref="CopyStatus.Shard"/>
    public string? Shard { get; private set; } = ballots.Shard;

    public Integrity Integrity { get; private set; }

    /// <inheritdoc cref="CopyStatus.IsSaved"/>
    public bool IsSaved { get; private set; } = true;

    /// <summary>Gets the term whose primary the server has been told to replicate from, or null.</summary>
    public Term? Followed { get; private set; }

    /// <summary>Gets a value indicating whether the running server has synchronized with the primary of <see cref="Followed"/>.</summary>
    public bool IsSynchronized => Followed is { } term && _historyBeforeSync is null && Source == term.Primary && Shard == term.Shard;

    /// <summary>Gets a value indicating whether the position comes from the running server, and not from the record.</summary>
    public bool IsLive { get; private set; }

    /// <summary>Gets a value indicating whether the primary has reported a write that the server is expected to receive soon.</summary>
    public bool IsBehind => _awaited is not null;

    /// <inheritdoc cref="CopyStatus.HasDiverged"/>
    public bool HasDiverged => _record?.Kind == CopyRecord.Diverged && Position != default;

    private bool IsCaughtUp => IsSynchronized && !_wasLagging && Position >= Followed!.LastWrite;

    private bool HasFinalWrites => IsSynchronized ? IsCaughtUp && _sawExit : _atExit?.Position == Position;

    private long ReceivedAofSize =>
        IsSynchronized && Followed is { AofSize: > 0 } term ? term.AofSize + Math.Max(Position.Offset - term.Offset, 0)
        : _atExit is var (position, size) && position == Position ? size
        : 0;

    /// <summary>Reads the record, and returns the settings that make the server load its files.</summary>
    /// <param name="earlier">The origin of the data in case it has no record, or null.</param>
    public async Task<IReadOnlyList<string>> RestoreAsync(EarlierCopy? earlier)
    {
        var files = node.Host.Files;
        _record = CopyRecord.Read(files, persistence.Configured);
        if (files.Read(CopyRecord.PrimaryFileName) is not null && _record is not null
            && !(await files.SaveAsync(CopyRecord.FileName, $"{_record}") && await files.DeleteAsync(CopyRecord.PrimaryFileName)))
        {
            throw CreateWriteError();
        }

        // A record must not outlast its files, because it would then describe the empty ones that the server creates.
        var settings = await persistence.PrepareAsync(_record?.Storage);
        var isRecorded = persistence.Found == StorageFormat.None
            ? _record is not { Epoch: > 0, Storage: StorageFormat.Aof } || await ForgetAsync()
            : _record is not null || earlier is null || await SaveAsync(CopyRecord.Create(earlier, persistence.Found));
        if (!isRecorded)
        {
            throw CreateWriteError();
        }

        // After a crash, a snapshot can be of any age.
        if (_record is { Epoch: > 0 } record && record.Storage == persistence.Found
            && record is { Storage: StorageFormat.Aof }
                or { Storage: StorageFormat.Rdb, Validity: CopyRecord.Stopped or CopyRecord.Converted })
        {
            (Position, Source, Integrity) = (record.Position, record.Primary, record.GetIntegrity(node.Host.BootId));
            _restoredAofSize = MeasureAof();
        }
        else if (persistence.Found != StorageFormat.None)
        {
            Position = new(0, long.MaxValue);
        }

        return settings;
    }

    /// <summary>Ranks loaded data of unknown origin above no data, and by the offset in its snapshot.</summary>
    /// <remarks>The roles that an AppHost saved don't show whether a node has lost its files since, and created empty ones.</remarks>
    public void RankUnknownData(ServerState server)
    {
        if (!IsLive && !server.HasKeys && _record?.Kind == CopyRecord.Legacy && node.Settings.Local is not null)
        {
            (Position, Source, Integrity) = (default, null, Integrity.Partial);
        }

        Position = Position.Epoch > 0 ? Position : new(0, server.HasKeys ? server.Offset + 1 : 0);
    }

    /// <summary>Records that the files are about to change, and returns whether replication can start.</summary>
    public async Task<bool> PrepareToFollowAsync() => _record is null || await SaveAsync(
        _record with { Kind = _record.Kind == CopyRecord.Diverged ? CopyRecord.Confirmed : _record.Kind, Validity = CopyRecord.Unknown });

    /// <summary>Records that this former primary has been replaced, so that it also keeps its writes after a restart.</summary>
    public async Task MarkDivergedAsync() => _ = _record is null || await SaveAsync(_record with { Kind = CopyRecord.Diverged });

    /// <summary>Records that an operator has given up the data, so that any other copy can replace it.</summary>
    public async Task DiscardAsync() => Position = await PrepareToFollowAsync() && Position.Epoch == 0 ? default : Position;

    /// <summary>Records that the server has dropped any earlier link, and has the credentials of only this term.</summary>
    public void Attach(Term term, ServerState server) =>
        (Followed, _historyBeforeSync, _awaited, _wasLagging, _heardAt, _sawExit) = (term, server.History, null, false, node.Now, false);

    public void Detach()
    {
        // Remember that this replica has the crashed primary's last writes. If the failover fails and that primary restarts, the
        // election must prefer this replica, because the primary's AOF may lack those writes.
        _atExit = HasFinalWrites ? (Position, ReceivedAofSize) : null;
        (Followed, _awaited) = (null, null);
    }

    /// <summary>Updates <see cref="Followed"/>, and returns whether the primary has reported a write that the server lacks.</summary>
    /// <param name="term">The term.</param>
    /// <param name="isHeartbeat">
    /// Whether the term has just arrived in a heartbeat. A reply to a survey can be older than the exit of the primary that sent it.
    /// </param>
    public bool Hear(Term term, bool isHeartbeat)
    {
        if (Followed is not { } known || known.Id != term.Id || term.LastWrite < known.LastWrite || term.Start < known.Start)
        {
            return false;
        }

        (Followed, _heardAt, _sawExit) = (term, node.Now, _sawExit && !isHeartbeat);
        _awaited ??= IsSynchronized && term.LastWrite > Position ? (term.LastWrite, node.Now) : null;
        _wasLagging &= IsBehind;
        return IsBehind;
    }

    /// <summary>Records that a node or its server has exited. After a partition, this event can arrive long after the exit.</summary>
    public void OnExit(string name, TimeSpan maxSilence) => _sawExit |= Followed?.Primary == name && node.Now - _heardAt < maxSilence;

    /// <summary>Advances a replica's position.</summary>
    public void Observe(ServerState server)
    {
        if (server.IsMaster)
        {
            Detach();
        }

        // A full synchronization can also start and finish between two polls.
        IsSaved &= Followed is null
            || !(server.IsLoading || server.IsSynchronizing || (IsSynchronized && server.History != _lastLoaded?.History));
        if (server.IsLoading)
        {
            return;
        }

        // A replica deletes its keys before it loads a snapshot, and stays empty if that fails.
        var (previous, hadAof) = (_lastLoaded, _lastLoaded?.HasAof ?? server.HasAof);
        (_lastLoaded, IsSaved) = (server, IsSaved && (hadAof || !server.HasAof));
        if (server is { IsMaster: false, IsLinkUp: false, HasKeys: false } && previous is { HasKeys: true, IsMaster: false }
            && (previous.History, previous.Offset) == (server.History, server.Offset))
        {
            (Position, Source, Integrity, IsLive, _historyBeforeSync) = (default, null, Integrity.Partial, false, server.History);
        }

        if (Followed is not { } term || (server.History == _historyBeforeSync && !server.IsLinkUp))
        {
            return;
        }

        // A replica that is still catching up must not outrank the copies of the previous epoch.
        var position = new Position(term.Start.Epoch, server.Offset);
        if (position >= term.Start && (_historyBeforeSync is not null || position > Position))
        {
            IsSaved &= _historyBeforeSync is null;
            (Position, Source, Shard, Integrity, IsLive) = (position, term.Primary, term.Shard, Integrity.Partial, true);
            _historyBeforeSync = null;
        }

        IsSaved |= !server.IsRewriting && !server.IsSynchronizing;
        if (_awaited is var (write, since) && (Position >= write || !server.IsLinkUp))
        {
            (_awaited, _wasLagging) = (null, node.Now - since > MaxLag);
        }
    }

    /// <summary>Sets the position of a primary.</summary>
    public void Lead(string shard, Position position, ServerState server)
    {
        (Position, Source, Shard, Integrity, IsLive, Followed) = (position, node.Name, shard, Integrity.Whole, true, null);
        IsSaved |= !server.IsRewriting;
        _restoredAofSize = 0;
    }

    /// <summary>Returns whether the record is from an earlier epoch than the data, or below a floor that the data has reached.</summary>
    public bool NeedsSaving(Position floor, ServerState server) => IsLive
        && (IsAofOff(server) || _record?.Position.Epoch != Position.Epoch || Shard != ballots.Shard || ballots.LeftEarly
            || _record.Validity != GetRunningValidity() || (_record.Position < floor && Position >= floor));

    /// <summary>Saves the position if the files have the data, and returns false if saving fails.</summary>
    /// <remarks>
    /// Nothing is saved while the AOF is being rewritten after a full synchronization. Only a replica can start another one unnoticed.
    /// </remarks>
    public async Task<bool> SaveAsync(ServerState server) => !IsLive || server.IsLoading
        || (IsAofOff(server) ? await ForgetAsync()
            : !IsSaved || (server.IsRewriting && Source != node.Name)
                || (!server.HasDiskError && await SaveAsync(GetRunningValidity())));

    /// <summary>Records that the server has shut down without an error, so that its files have everything that it had.</summary>
    public async Task<bool> SaveCleanExitAsync(ServerState server) =>
        !IsLive || await (IsAofOff(server) ? ForgetAsync() : SaveAsync(CopyRecord.Stopped, isRejoining: false));

    /// <summary>Records the new format after the files have been converted.</summary>
    public async Task<bool> SaveFormatAsync() =>
        _record is null || _record.Storage == persistence.Current
        || await SaveAsync(_record with
        {
            Storage = persistence.Current,
            Epoch = Position.Epoch == 0 ? 0 : _record.Epoch,
            Validity = persistence.Current != StorageFormat.Rdb ? _record.Validity
                : Integrity == Integrity.Whole ? CopyRecord.Stopped
                : CopyRecord.Converted,
        });

    /// <summary>Records that the files no longer have the data that the record describes.</summary>
    public Task<bool> ForgetAsync() =>
        SaveAsync(new CopyRecord(0, null, 0, CopyRecord.Confirmed, persistence.Configured, CopyRecord.Unknown));

    public CopyStatus Describe(CopyState state) => new(state, Shard, Position, Source)
    {
        Integrity = Integrity,
        SourceEpoch = IsLive || Position.Epoch == 0 ? Position.Epoch : _record!.Epoch,
        IsUndated = !IsLive && _record?.Kind == CopyRecord.Legacy,
        IsCaughtUp = IsCaughtUp && state != CopyState.Unfit,
        SawExit = _sawExit,
        HasFinalWrites = HasFinalWrites && state != CopyState.Unfit,
        FinalAofSize = node.IsServerRunning ? _restoredAofSize : MeasureAof(),
        ReceivedAofSize = ReceivedAofSize,
        IsSaved = IsSaved,
        HasDiverged = HasDiverged,
        IsExact = IsLive || Integrity == Integrity.Whole,
        LoadedNoKeys = !IsLive && _lastLoaded is { HasKeys: false },
        LeftEarly = ballots.LeftEarly && !IsLive,
        ServerCount = ballots.ServerCount,
    };

    private static StartException CreateWriteError() =>
        new($"failed to write {CopyRecord.FileName}. Check that the volume is writable and has free space.");

    private long MeasureAof() => Source == node.Name ? persistence.MeasureAof() : 0;

    /// <summary>Returns whether someone has turned the AOF off while the server runs, so that its files fall behind.</summary>
    private bool IsAofOff(ServerState server) => persistence.Current == StorageFormat.Aof && !server.HasAof;

    private string GetRunningValidity() =>
        Source != node.Name || persistence.Current != StorageFormat.Aof || Followed is not null ? CopyRecord.Unknown
        : node.ServerSettings.Get("appendfsync")?.ToLowerInvariant() == "always" ? CopyRecord.Always
        : node.Host.BootId;

    private async Task<bool> SaveAsync(string validity, bool isRejoining = true)
    {
        var shard = Shard;
        var kind = HasDiverged && _record!.Epoch == Position.Epoch ? CopyRecord.Diverged : CopyRecord.Confirmed;
        var record = new CopyRecord(Position.Epoch, Source, Position.Offset, kind, persistence.Current, validity);

        // The two files can't change together, so the record describes nothing while the shard changes.
        if (ballots.Shard is not null && ballots.Shard != shard && !await ForgetAsync())
        {
            return false;
        }

        // Flush the AOF first, so that a power failure can't leave a record that is ahead of the data. A primary does that only for the
        // writes that it has inherited, because a later flush would delay its heartbeats.
        var needsFlush = record != _record && (Source != node.Name || record.Epoch != _record?.Epoch);
        ballots.Shard = shard;
        if (!await ballots.SaveAsync() || (needsFlush && !await persistence.FlushAsync()) || !await SaveAsync(record))
        {
            return false;
        }

        ballots.LeftEarly &= !isRejoining;
        return await ballots.SaveAsync();
    }

    private async Task<bool> SaveAsync(CopyRecord record)
    {
        var isSaved = record == _record || await node.Host.Files.SaveAsync(CopyRecord.FileName, $"{record}");
        _record = isSaved ? record : _record;
        return isSaved;
    }
}
