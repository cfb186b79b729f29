using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;

namespace RaftNode.Server.Features.ClientCaching;

/// <summary>
/// Implements CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO. See https://redis.io/docs/latest/commands/client-tracking/
/// </summary>
internal sealed class TrackingCommands(KeyTracking tracking, SessionTable sessions)
{
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    public IEnumerable<Command> Definitions =>
    [
        new("client|caching", 3, Flags, KeySpecification.None, SetCaching)
        {
            Summary = "Choose whether the keys of the next command are tracked", Since = "6.0.0", Complexity = "O(1)",
            Arguments = "(YES | NO)",
        },
        new("client|getredir", 2, Flags, KeySpecification.None, ReplyRedirect)
        {
            Summary = "Get tracking notifications redirection client ID if any", Since = "6.0.0", Complexity = "O(1)",
        },
        new("client|tracking", -3, Flags, KeySpecification.None, SetTracking)
        {
            Summary = "Enable or disable key tracking for client-side caching", Since = "6.0.0",
            Complexity = "O(N^2) where N is the number of prefixes",
            Arguments = "(ON | OFF) [REDIRECT client-id:integer] [PREFIX prefix]... [BCAST] [OPTIN] [OPTOUT] [NOLOOP]",
            Difference = "SWAPDB invalidates all keys, and the keys that a script reads are tracked even if it doesn't declare them. "
                + $"Redis sends no invalidations in these cases. A client can have at most {TrackingRequest.MaxPrefixes} prefixes.",
        },
        new("client|trackinginfo", 2, Flags, KeySpecification.None, Describe)
        {
            Summary = "Return information about server assisted client side caching for the current connection", Since = "6.2.0",
            Complexity = "O(1)",
        },
    ];

    private static List<string> GetFlags(TrackingClient client)
    {
        var options = client.Options;
        (string Name, bool IsSet)[] flags =
        [
            ("on", true), ("bcast", options.IsBroadcast),
            ("optin", options.IsOptIn), ("caching-yes", options.IsOptIn && client.HasOpted),
            ("optout", options.IsOptOut), ("caching-no", options.IsOptOut && client.HasOpted),
            ("noloop", options.IsNoLoop), ("broken_redirect", client.IsRedirectBroken),
        ];
        return [.. flags.Where(flag => flag.IsSet).Select(flag => flag.Name)];
    }

    private TrackingClient? FindClient(CommandContext context) => tracking.Find((Session)context.Client);

    private void SetTracking(CommandContext context)
    {
        if (TrackingRequest.Read(context, sessions) is not { } options)
        {
            return;
        }

        if (context.Is(2, "OFF"u8))
        {
            tracking.Stop((Session)context.Client);
            context.Reply.WriteOk();
        }
        else if (!context.Is(2, "ON"u8))
        {
            context.Fail(Errors.Syntax);
        }
        else if (TrackingRequest.Validate(options, FindClient(context)) is { } error)
        {
            context.Fail(error);
        }
        else if (options.IsBroadcast && tracking.FindCache(options.Redirect) is not null)
        {
            context.Fail("ERR BCAST cannot redirect to a RAFT.CACHE connection. Remove the BCAST option"u8);
        }
        else
        {
            tracking.Start((Session)context.Client, options);
            context.Reply.WriteOk();
        }
    }

    private void SetCaching(CommandContext context)
    {
        var isYes = context.Is(2, "YES"u8);
        if (FindClient(context) is not { } client)
        {
            context.Fail("ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled"u8);
        }
        else if (!isYes && !context.Is(2, "NO"u8))
        {
            context.Fail(Errors.Syntax);
        }
        else if (isYes ? client.Options.IsOptIn : client.Options.IsOptOut)
        {
            client.HasOpted = true;
            context.Reply.WriteOk();
        }
        else
        {
            var (word, mode) = isYes ? ("YES", "OPTIN") : ("NO", "OPTOUT");
            context.Fail($"ERR CLIENT CACHING {word} is only valid when tracking is enabled in {mode} mode.");
        }
    }

    private void ReplyRedirect(CommandContext context) => context.Reply.WriteInteger(FindClient(context)?.Options.Redirect ?? -1);

    private void Describe(CommandContext context)
    {
        var (client, reply) = (FindClient(context), context.Reply);
        var flags = client is null ? ["off"] : GetFlags(client);
        reply.WriteMapHeader(3);
        reply.WriteBulkString("flags"u8);
        reply.WriteSetHeader(flags.Count);
        flags.ForEach(flag => reply.WriteBulkString(flag));
        reply.WriteBulkString("redirect"u8);
        ReplyRedirect(context);
        reply.WriteBulkString("prefixes"u8);
        reply.WriteArrayHeader(client?.Prefixes.Count ?? 0);
        foreach (var prefix in client?.Prefixes ?? [])
        {
            reply.WriteBulkString(prefix);
        }
    }
}
