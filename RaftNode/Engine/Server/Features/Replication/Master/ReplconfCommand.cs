using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Implements REPLCONF, which a replica uses to announce its capabilities and acknowledge its offset. See
/// https://redis.io/docs/latest/commands/replconf/
/// </summary>
internal sealed class ReplconfCommand(ReplicaFeed feed)
{
    /// <summary>The maximum length of a DNS host name, in bytes.</summary>
    private const int MaxHostBytes = 255;

    private const CommandFlags Flags =
        CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.AllowBusy;

    public Command Definition => new("replconf", -1, Flags, KeySpecification.None, Configure)
    {
        Summary = "An internal command that a replica uses to configure replication and acknowledge its offset",
        Since = "3.0.0", Complexity = "O(1)",
    };

    private static void Set(CommandContext context, int name, ReplicaOptions options)
    {
        var value = name + 1;
        switch (Errors.Quote(context[name]).ToLowerInvariant())
        {
            case "listening-port":
                options.Port = context.TryReadInteger(value, out var port) ? port : options.Port;
                break;
            case "ip-address" when IsHost(context[value]):
                options.Host = Encoding.ASCII.GetString(context[value]);
                break;
            case "ip-address":
                context.Fail($"ERR REPLCONF ip-address must be an IP address or host name of at most {MaxHostBytes} bytes");
                break;
            case "capa":
                options.SupportsPsync2 |= context.Is(value, "psync2"u8);
                options.AcceptsAll |= context.Is(value, "field-expiry"u8);
                options.IsRedis8 |= context.Is(value, "rdb-channel-repl"u8);
                break;
            case "rdb-only":
                options.WantsSnapshotOnly = context.TryReadInteger(value, out var isOn) && isOn != 0;
                break;
            case "rdb-filter-only" when context.Is(value, "functions"u8) || context[value].IsEmpty:
                options.WantsFunctionsOnly = true;
                break;
            case "rdb-filter-only":
                context.Fail($"ERR Unsupported rdb-filter-only option: {Errors.Quote(context[value])}");
                break;
            case "version":
                options.ValkeyVersion = Version.TryParse(Errors.Quote(context[value]), out var version) ? version : null;
                break;
            default:
                context.Fail($"ERR Unrecognized REPLCONF option: {Errors.Quote(context[name])}");
                break;
        }
    }

    /// <summary>Returns whether a host name is safe to include in a comma-separated INFO line.</summary>
    private static bool IsHost(ReadOnlySpan<byte> text) =>
        text.Length <= MaxHostBytes && !text.ContainsAnyExceptInRange((byte)'!', (byte)'~') && !text.Contains((byte)',');

    private void Configure(CommandContext context)
    {
        var session = (Session)context.Client;
        if (context.Count % 2 == 0)
        {
            context.Fail(Errors.Syntax);
        }
        else if (feed.Find(session) is { } replica)
        {
            // An attached replica can no longer change its options, and doesn't receive replies.
            if (context.Count > 1 && context.Is(1, "ACK"u8) && context.TryReadInteger(2, out var offset))
            {
                if (replica.Acknowledged is null)
                {
                    feed.Compatibility.RecordOnline(replica);
                }

                replica.Acknowledged = offset;
                replica.Synced = context.Count > 4 && context.Is(3, "FACK"u8) && long.TryParse(context[4], out var synced) ? synced : null;
            }
        }
        else
        {
            for (var i = 1; i < context.Count && !context.HasFailed; i += 2)
            {
                Set(context, i, session.GetState<ReplicaOptions>());
            }

            if (!context.HasFailed)
            {
                context.Reply.WriteOk();
            }
        }
    }
}
