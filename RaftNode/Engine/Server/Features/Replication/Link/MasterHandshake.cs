using System.Globalization;
using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Represents a master's reply to PSYNC.</summary>
/// <param name="Position">The position at which the replication stream starts.</param>
/// <param name="IsFull">Whether this is a full resynchronization, in which a snapshot precedes the stream.</param>
internal sealed record PsyncReply(ReplicationPosition Position, bool IsFull);

/// <summary>
/// Implements the replica's side of the replication handshake. Produces one request at a time and interprets each reply, without doing any
/// I/O.
/// </summary>
internal sealed class MasterHandshake
{
    /// <summary>
    /// The Valkey version announced to the master. Valkey uses it to choose the RDB format, and older formats can't store hash field
    /// expiration.
    /// </summary>
    private const string ValkeyVersion = "9.0.0";

    private readonly Queue<string[]> _requests = new([["PING"]]);
    private readonly ReplicationPosition? _position;
    private readonly ReplicaSettings _settings;

    public MasterHandshake(ReplicaSettings settings, int ownPort, ReplicationPosition? position, bool isFailover)
    {
        (_position, _settings) = (position, settings);
        if (settings.Password.Length > 0)
        {
            _requests.Enqueue(settings.User.Length > 0 ? ["AUTH", settings.User, settings.Password] : ["AUTH", settings.Password]);
        }

        if (settings.ProtectsData == true)
        {
            // Send two INFO commands, because Redis 6.2 accepts only one section per command.
            _requests.Enqueue(["INFO"]);
            _requests.Enqueue(["INFO", "raft"]);
        }

        _requests.Enqueue(["REPLCONF", "listening-port", $"{(settings.AnnouncedPort > 0 ? settings.AnnouncedPort : ownPort)}"]);
        if (settings.AnnouncedHost.Length > 0)
        {
            _requests.Enqueue(["REPLCONF", "ip-address", settings.AnnouncedHost]);
        }

        _requests.Enqueue(["REPLCONF", "capa", "eof", "capa", "psync2", "capa", "field-expiry"]);
        _requests.Enqueue(["REPLCONF", "version", ValkeyVersion]);
        string[] sync = position is var (id, offset) ? ["PSYNC", id, $"{offset + 1}"] : ["PSYNC", "?", "-1"];
        _requests.Enqueue(isFailover ? [.. sync, "FAILOVER"] : sync);
    }

    /// <summary>Gets the current handshake request, whose reply is expected next.</summary>
    public string[] Request => _requests.Peek();

    public MasterInfo Master { get; } = new();

    /// <summary>Processes a handshake reply. Returns the PSYNC result, or null if there is another <see cref="Request"/> to send.</summary>
    /// <exception cref="IOException">The master rejected the handshake.</exception>
    public PsyncReply? HandleReply(string reply)
    {
        var command = _requests.Dequeue()[0];
        if (command != "INFO")
        {
            return Interpret(command, reply.Split(' ', StringSplitOptions.RemoveEmptyEntries), reply);
        }

        Master.Add(reply);
        return null;
    }

    /// <inheritdoc cref="DataProtection.Check"/>
    public void CheckSnapshot(ReplicaCopy? copy, ReplicationPosition offered)
    {
        if (_settings.ProtectsData == true && copy is { } complete)
        {
            DataProtection.Check(complete, Master, offered);
        }
    }

    private PsyncReply? Interpret(string request, string[] words, string reply) => (request, words) switch
    {
        ("PSYNC", ["+CONTINUE"]) when _position is { } known => new(known, IsFull: false),
        ("PSYNC", ["+CONTINUE", var id]) when _position is { } known && IsId(id) => new(known with { Id = id }, IsFull: false),
        ("PSYNC", ["+FULLRESYNC", var id, var text])
            when IsId(id) && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) =>
            new(new(id, offset), IsFull: true),
        ("PSYNC", ["-NOAUTH", ..]) => throw new IOException("the master requires a password (NOAUTH): set masterauth"),
        ("PSYNC", ["-NOPERM", ..]) or ("REPLCONF", ["-NOPERM", ..]) =>
            throw new IOException("the master denied a command (NOPERM): grant masteruser +psync +replconf +ping"),

        // Report only the error code, because the rest of the message may contain the password.
        ("AUTH", [['-', .. var code], ..]) => throw new IOException($"the master rejected AUTH ({code}): check masterauth and masteruser"),
        (not "PSYNC", [['+', ..], ..]) or ("REPLCONF", [['-', ..], ..]) or ("PING", ["-NOAUTH" or "-NOPERM", ..]) => null,
        (var command, [['+' or '-', ..], ..]) => throw new IOException($"the master replied to {command} with: {reply[1..]}"),
        _ => throw new IOException("the master's reply is not valid RESP: check the port and tls-replication"),
    };

    private static bool IsId(string text) => text.Length == ServerIdentity.RunIdLength && text.All(char.IsAsciiLetterOrDigit);
}
