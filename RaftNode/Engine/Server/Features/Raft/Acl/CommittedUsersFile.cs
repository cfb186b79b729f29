using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Acl;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// The file with the committed users, which a restarted node uses until it learns how much of its log is committed. Changes are
/// appended, and the file is rewritten once it has doubled, so the average cost of a change doesn't depend on the number of users.
/// </summary>
internal sealed class CommittedUsersFile(IDisk disk, ILogger log)
{
    private const string Name = "users";

    /// <summary>The growth that is always allowed, so that a small file isn't rewritten for every other change.</summary>
    private const int SpareBytes = 64 << 10;

    /// <summary>More than any valid file: UTF-8 can double the size of the users, and appended changes can double it again.</summary>
    private const int MaxBytes = 5 * GroupUsers.MaxBytes;

    /// <summary>The delay before a failed write is retried, in milliseconds.</summary>
    private const int RetryDelay = 5000;

    private readonly HashSet<string> _unsaved = new(StringComparer.Ordinal);

    /// <summary>The number of bytes that may still be appended. It's 0 while the file may be of version 1 or have a torn end.</summary>
    private long _room;
    private long _retriesAt;

    /// <inheritdoc cref="UserJournal.Parse"/>
    /// <exception cref="IOException">The file is damaged or unreadable.</exception>
    public (UserChanges Users, LogPosition? Position) Read()
    {
        try
        {
            return NoteFile.Read(disk, Name, MaxBytes) is { } text ? UserJournal.Parse(text) : (UserChanges.None, LogPosition.Origin);
        }
        catch (RuleException problem)
        {
            throw new IOException($"The file '{Name}' in raft.folder is damaged. Remove it: the log has the users", problem);
        }
    }

    public void Delete() => disk.Delete(Name);

    public void NoteChanged(string[] names) => _unsaved.UnionWith(names);

    /// <summary>Writes and syncs the changed users, if there are any. A failure is logged, and a later call retries.</summary>
    public void Flush(UserChanges users, LogPosition position, long now)
    {
        if (_unsaved.Count == 0 || now < _retriesAt)
        {
            return;
        }

        try
        {
            if (!TryAppend(UserJournal.Batch(users, _unsaved, position)))
            {
                var text = UserJournal.Whole(users, position);
                NoteFile.Write(disk, Name, text);
                _room = text.Length + SpareBytes;
            }

            _unsaved.Clear();
            _unsaved.TrimExcess();
        }
        catch (DiskException problem)
        {
            log.UsersNotCopied(problem.Message);
            (_room, _retriesAt) = (0, now + RetryDelay);
        }
    }

    private bool TryAppend(string batch)
    {
        var bytes = Encoding.UTF8.GetBytes($"{batch}\n");
        if (bytes.Length > _room)
        {
            return false;
        }

        using var file = disk.Open(Name);
        file.Write(bytes, file.Length);
        file.Sync();
        _room -= bytes.Length;
        return true;
    }
}
