using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Acl;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>Persists the committed ACL users. A restarted node uses this file until it learns how much of its log is committed.</summary>
/// <remarks>
/// Changes are appended, and the file is rewritten once it has doubled in size, so the amortized cost of a change doesn't depend on the
/// number of users.
/// </remarks>
internal sealed class CommittedUsersFile(IDisk disk, ILogger log)
{
    private const string Name = "users";

    /// <summary>
    /// The extra number of bytes that can be appended before the file is rewritten. This prevents frequent rewrites of a small file.
    /// </summary>
    private const int SpareBytes = 64 << 10;

    /// <summary>
    /// The maximum file size to read, in bytes. No valid file is this large: UTF-8 encoding can double the size of the users, and appended
    /// changes can double it again.
    /// </summary>
    private const int MaxBytes = 5 * RaftUsers.MaxBytes;

    /// <summary>The delay before a failed write is retried, in milliseconds.</summary>
    private const int RetryDelay = 5000;

    private readonly HashSet<string> _unsaved = new(StringComparer.Ordinal);

    /// <summary>
    /// The number of bytes that can still be appended before the file must be rewritten. It is 0 if the file might use format version 1 or
    /// end in a torn write.
    /// </summary>
    private long _remainingBytes;
    private long _retryAt;

    /// <inheritdoc cref="UserJournal.Parse"/>
    /// <exception cref="IOException">The file is corrupt or can't be read.</exception>
    public (UserChanges Users, LogPosition? Position) Read()
    {
        try
        {
            return AtomicTextFile.Read(disk, Name, MaxBytes) is { } text ? UserJournal.Parse(text) : (UserChanges.None, LogPosition.Origin);
        }
        catch (RuleException exception)
        {
            throw new IOException($"The file '{Name}' in raft.folder is corrupt. Delete it to restore the users from the log", exception);
        }
    }

    public void Delete() => disk.Delete(Name);

    public void MarkChanged(string[] names) => _unsaved.UnionWith(names);

    /// <summary>
    /// Writes any changed users to the file and fsyncs it. A failure is logged, and the write is retried on a later call.
    /// </summary>
    public void Flush(UserChanges users, LogPosition position, long now)
    {
        if (_unsaved.Count == 0 || now < _retryAt)
        {
            return;
        }

        try
        {
            if (!TryAppend(UserJournal.FormatBatch(users, _unsaved, position)))
            {
                var text = UserJournal.FormatFile(users, position);
                AtomicTextFile.Write(disk, Name, text);
                _remainingBytes = text.Length + SpareBytes;
            }

            _unsaved.Clear();
            _unsaved.TrimExcess();
        }
        catch (DiskException exception)
        {
            log.UsersNotCopied(exception.Message);
            (_remainingBytes, _retryAt) = (0, now + RetryDelay);
        }
    }

    private bool TryAppend(string batch)
    {
        var bytes = Encoding.UTF8.GetBytes($"{batch}\n");
        if (bytes.Length > _remainingBytes)
        {
            return false;
        }

        using var file = disk.Open(Name);
        file.Write(bytes, file.Length);
        file.Sync();
        _remainingBytes -= bytes.Length;
        return true;
    }
}
