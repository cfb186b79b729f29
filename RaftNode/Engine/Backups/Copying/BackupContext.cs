using Microsoft.Extensions.Logging;
using RaftNode.Raft.Host;

namespace RaftNode.Backups.Copying;

/// <summary>Holds the services that the components of a <see cref="BackupTerm"/> share.</summary>
internal sealed record BackupContext(
    BackupSettings Settings, BackupArchive Archive, string Group, RaftHost Node, LeaderTerm Leadership, ILogger Logger, Action Failed);
