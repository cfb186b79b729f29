using Microsoft.Extensions.Logging;
using RaftNode.Raft.Host;

namespace RaftNode.Backups.Copying;

/// <summary>Holds the services that the components of a <see cref="BackupTerm"/> share.</summary>
internal sealed record CopyContext(
    BackupSettings Settings, Archive Archive, string Group, GroupNode Node, LeaderTerm Lead, ILogger Logger, Action Failed);
