using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Tests.Persistence.Rdb;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>Tests AOF rewrites with disk failures that can't be injected into a running server.</summary>
public sealed class AofRewriterTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly TestDatabases _data = new();
    private readonly ServerConfiguration _configuration = new();
    private readonly FileWorker _worker = new();
    private readonly RewriteBackoff _limit = new(TimeProvider.System);
    private readonly AofDirectory _folder;
    private readonly AofBaseWriter _bases;
    private readonly AofAppender _appender;
    private readonly SnapshotRunner _snapshots;
    private readonly AofRewriter _rewriter;
    private bool _isDiskFailing;

    public AofRewriterTests()
    {
        var log = NullLogger.Instance;
        var data = new DatabaseFile(
            _data.All, _data.State, _data.Settings, _data.RdbSettings, _configuration.Snapshots, TimeProvider.System, log);
        _bases = new AofBaseWriter(_configuration, data, TimeProvider.System);
        _folder = new AofDirectory(_directory.Path, _configuration.Aof, log, SyncDirectory);
        _appender = new AofAppender(_configuration.Aof, _worker, TimeProvider.System, log);
        _snapshots = new SnapshotRunner(_data.State, _data.All, _data.RdbSettings, TimeProvider.System, () => { });
        _rewriter = new AofRewriter(_appender, _snapshots, _bases, _worker, _limit, TimeProvider.System, log);
        _appender.Open(_folder.AddIncrement());
    }

    private IEnumerable<string?> Names => Directory.GetFiles(Path.Combine(_directory.Path, "appendonlydir")).Select(Path.GetFileName);

    public void Dispose()
    {
        _appender.Close();
        _worker.Dispose();
        _data.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Old_files_are_kept_until_the_new_manifest_is_durable()
    {
        _isDiskFailing = true;

        Assert.Equal(RewriteResult.Done, await RewriteAsync());

        Assert.Equal("Input/output error", _folder.Error);
        Assert.Equal(1, _limit.Failures);
        Assert.Superset(
            new HashSet<string?> { "appendonly.aof.1.incr.aof", "appendonly.aof.1.base.rdb", "appendonly.aof.2.incr.aof" },
            Names.ToHashSet());

        _isDiskFailing = false;
        Assert.Equal(RewriteResult.Done, await RewriteAsync());

        Assert.Null(_folder.Error);
        Assert.Equal(0, _limit.Failures);
        await Eventually.Is(() => Names.Order(StringComparer.Ordinal).SequenceEqual(
            ["appendonly.aof.2.base.rdb", "appendonly.aof.3.incr.aof", "appendonly.aof.manifest"]));
    }

    [Fact]
    public async Task A_command_format_base_that_cannot_be_created_leaves_no_file()
    {
        _configuration.Aof.HasRdbBase = false;
        Directory.CreateDirectory(_folder.GetTemporaryPath(AofFile.Base("appendonly.aof", 1, isRdb: false)));

        Assert.Equal(RewriteResult.Failed, await RewriteAsync());

        Assert.DoesNotContain(Names, name => name!.Contains("base", StringComparison.Ordinal));
    }

    private async Task<RewriteResult> RewriteAsync()
    {
        RewriteResult? ended = null;
        Assert.True(_rewriter.TryStart(_folder, NextIncrement.Additional, result => ended = result));
        await Eventually.Is(() =>
        {
            _snapshots.Work();
            return ended is not null;
        });
        return ended!.Value;
    }

    private void SyncDirectory(string folder)
    {
        if (_isDiskFailing)
        {
            throw new IOException("Input/output error");
        }

        DirectorySync.Flush(folder);
    }
}
