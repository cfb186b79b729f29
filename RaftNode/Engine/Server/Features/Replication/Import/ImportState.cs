using System.Globalization;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>The master that a group follows, and how far the group has come.</summary>
/// <remarks>The text is <c>1 none</c>, or <c>1 group (whole | loading) (id | ?) offset database port host</c>. 1 is its version.</remarks>
/// <param name="Group">The id of the group that began to follow. A group restored from its backup has another id.</param>
/// <param name="Master">The master's address; null if the group follows none.</param>
internal sealed record ImportState(UInt128 Group, HostAndPort? Master)
{
    private const string Version = "1";
    private const int Words = 8;
    private const string NewerVersion = "a newer server wrote the state of REPLICAOF, so update this one";

    public static ImportState None { get; } = new(0, Master: null);

    /// <summary>The place of the data in the master's stream; null if it needs a snapshot.</summary>
    public ReplicationPosition? Position { get; init; }

    /// <summary>The identity of the master that the data came from, or null after REPLICAOF. It is not part of the text.</summary>
    public string? Source { get; init; }

    /// <summary>The position at which the last import ended with complete data, or null. It is not part of the text.</summary>
    public ReplicationPosition? EndedAt { get; init; }

    /// <summary>The database that the stream has selected.</summary>
    public int Database { get; init; }

    /// <summary>Whether the data is only a part of a snapshot.</summary>
    public bool IsLoading { get; init; }

    public long Offset => Position?.Offset ?? -1;

    public string Text => Master is var (host, port)
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"{Version} {Group:x} {(IsLoading ? "loading" : "whole")} {Position?.Id ?? "?"} {Offset} {Database} {port} {host}")
        : $"{Version} none";

    /// <summary>
    /// <see cref="Source"/> or <see cref="EndedAt"/> as <c>1 source identity</c> or <c>1 ended id offset</c>. They are separate from
    /// <see cref="Text"/> so that nodes of protocol version 3 can ignore them.
    /// </summary>
    public string OriginText => Source is not null ? $"{Version} source {Source}"
        : EndedAt is var (id, offset) ? string.Create(CultureInfo.InvariantCulture, $"{Version} ended {id} {offset}")
        : "";

    /// <summary>Reads a <see cref="Text"/>.</summary>
    /// <exception cref="FormatException">The text is of another version.</exception>
    public static ImportState Parse(string text) => text.Split(' ', Words) switch
    {
        [""] or [Version, "none"] => None,
        [Version, var group, ("whole" or "loading") and var data, var id, var offset, var database, var port, var host] =>
            new(UInt128.Parse(group, NumberStyles.HexNumber, CultureInfo.InvariantCulture), new HostAndPort(host, (int)Number(port)))
            {
                Position = id == "?" ? null : new ReplicationPosition(id, Number(offset)),
                Database = (int)Number(database),
                IsLoading = data == "loading",
            },
        _ => throw new FormatException(NewerVersion),
    };

    /// <summary>Returns this state with the values of an <see cref="OriginText"/>.</summary>
    /// <exception cref="FormatException">The text is of another version.</exception>
    public ImportState WithOrigin(string text) => text.Split(' ') switch
    {
        [""] => this with { Source = null, EndedAt = null },
        [Version, "source", var source] => this with { Source = source },
        [Version, "ended", var id, var offset] => this with { EndedAt = new ReplicationPosition(id, Number(offset)) },
        _ => throw new FormatException(NewerVersion),
    };

    public ImportState At(long offset, int database) =>
        this with { Position = Position!.Value with { Offset = offset }, Database = database };

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
