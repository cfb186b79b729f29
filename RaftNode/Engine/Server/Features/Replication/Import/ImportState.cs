using System.Globalization;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>Describes the master that a Raft group is importing from and the progress of the import.</summary>
/// <remarks>
/// The serialized form is <c>1 none</c> or <c>1 group (whole | loading) (id | ?) offset database port host</c>, where 1 is the format
/// version.
/// </remarks>
/// <param name="Group">The ID of the group that started the import. A group restored from a backup has a different ID.</param>
/// <param name="Master">The master's address, or null if no import is active.</param>
internal sealed record ImportState(UInt128 Group, HostAndPort? Master)
{
    private const string Version = "1";
    private const int FieldCount = 8;
    private const string NewerVersionError = "the REPLICAOF state was written by a newer version. Upgrade this node";

    public static ImportState None { get; } = new(0, Master: null);

    /// <summary>Gets the position reached in the master's replication stream, or null if a full resynchronization is needed.</summary>
    public ReplicationPosition? Position { get; init; }

    /// <summary>
    /// Gets the identity of the master that the data came from, or null after REPLICAOF. This value isn't included in <see cref="Text"/>.
    /// </summary>
    public string? Source { get; init; }

    /// <summary>
    /// Gets the position at which the last import ended with complete data, or null. This value isn't included in <see cref="Text"/>.
    /// </summary>
    public ReplicationPosition? EndedAt { get; init; }

    /// <summary>Gets the database currently selected by the replication stream.</summary>
    public int Database { get; init; }

    /// <summary>Gets whether the master's snapshot is only partially loaded.</summary>
    public bool IsLoading { get; init; }

    public long Offset => Position?.Offset ?? -1;

    public string Text => Master is var (host, port)
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"{Version} {Group:x} {(IsLoading ? "loading" : "whole")} {Position?.Id ?? "?"} {Offset} {Database} {port} {host}")
        : $"{Version} none";

    /// <summary>
    /// Gets the text that stores <see cref="Source"/> or <see cref="EndedAt"/> in a snapshot, or an empty string if neither is set.
    /// </summary>
    /// <remarks>
    /// The format is <c>1 source {identity}</c> or <c>1 ended {id} {offset}</c>, where 1 is the format version.
    /// </remarks>
    public string OriginText => Source is not null ? $"{Version} source {Source}"
        : EndedAt is var (id, offset) ? string.Create(CultureInfo.InvariantCulture, $"{Version} ended {id} {offset}")
        : "";

    /// <summary>Parses a state that was serialized by <see cref="Text"/>.</summary>
    /// <exception cref="FormatException">The text uses an unsupported format version.</exception>
    public static ImportState Parse(string text) => text.Split(' ', FieldCount) switch
    {
        [""] or [Version, "none"] => None,
        [Version, var group, ("whole" or "loading") and var data, var id, var offset, var database, var port, var host] =>
            new(UInt128.Parse(group, NumberStyles.HexNumber, CultureInfo.InvariantCulture), new HostAndPort(host, (int)Number(port)))
            {
                Position = id == "?" ? null : new ReplicationPosition(id, Number(offset)),
                Database = (int)Number(database),
                IsLoading = data == "loading",
            },
        _ => throw new FormatException(NewerVersionError),
    };

    /// <summary>Returns a copy of this state with the values parsed from an <see cref="OriginText"/> string.</summary>
    /// <exception cref="FormatException">The text uses an unsupported format version.</exception>
    public ImportState WithOrigin(string text) => text.Split(' ') switch
    {
        [""] => this with { Source = null, EndedAt = null },
        [Version, "source", var source] => this with { Source = source },
        [Version, "ended", var id, var offset] => this with { EndedAt = new ReplicationPosition(id, Number(offset)) },
        _ => throw new FormatException(NewerVersionError),
    };

    public ImportState At(long offset, int database) =>
        this with { Position = Position!.Value with { Offset = offset }, Database = database };

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
