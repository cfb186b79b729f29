using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;

namespace RaftNode.Server.Features.ClientCaching;

/// <summary>Parses and validates the options of CLIENT TRACKING, using the same error messages as Redis.</summary>
internal static class TrackingRequest
{
    /// <summary>
    /// The maximum number of tracking prefixes per client. The limit bounds the cost of comparing each prefix with the other prefixes and
    /// with every modified key.
    /// </summary>
    public const int MaxPrefixes = 1024;

    private const int FirstOption = 3;
    private const string TurnOffFirst = "before disabling tracking for this client, and then re-enabling it with a different mode.";

    /// <summary>Parses the tracking options. If they are invalid, replies with an error and returns null.</summary>
    public static TrackingOptions? Read(CommandContext context, SessionTable sessions)
    {
        var prefixes = new List<byte[]>();
        var options = new TrackingOptions { Prefixes = prefixes };
        for (var i = FirstOption; i < context.Count && options is not null; i++)
        {
            var hasValue = i + 1 < context.Count;
            if (hasValue && context.Is(i, "PREFIX"u8))
            {
                prefixes.Add(context[++i].ToArray());
                continue;
            }

            options = hasValue && context.Is(i, "REDIRECT"u8) ? ReadRedirect(context, ++i, options, sessions)
                : context.Is(i, "BCAST"u8) ? options with { IsBroadcast = true }
                : context.Is(i, "OPTIN"u8) ? options with { IsOptIn = true }
                : context.Is(i, "OPTOUT"u8) ? options with { IsOptOut = true }
                : context.Is(i, "NOLOOP"u8) ? options with { IsNoLoop = true }
                : Reject(context, Errors.Syntax);
        }

        return options;
    }

    /// <summary>
    /// Returns an error message if the options conflict with each other or with the client's current options, or null if they are valid.
    /// </summary>
    public static string? Validate(TrackingOptions options, TrackingClient? client) => (options, client?.Options) switch
    {
        ({ IsBroadcast: false, Prefixes.Count: > 0 }, _) => "ERR PREFIX option requires BCAST mode to be enabled",
        (_, { } old) when old.IsBroadcast != options.IsBroadcast => $"ERR You can't switch BCAST mode on/off {TurnOffFirst}",
        ({ IsBroadcast: true }, _) when options.IsOptIn || options.IsOptOut => "ERR OPTIN and OPTOUT are not compatible with BCAST",
        ({ IsOptIn: true, IsOptOut: true }, _) => "ERR You can't specify both OPTIN mode and OPTOUT mode",
        ({ IsOptIn: true }, { IsOptOut: true }) or ({ IsOptOut: true }, { IsOptIn: true }) =>
            $"ERR You can't switch OPTIN/OPTOUT mode {TurnOffFirst}",
        _ => Validate(options.Prefixes, client?.Prefixes ?? []),
    };

    private static string? Validate(IReadOnlyList<byte[]> added, SortedSet<byte[]> existing) => added.Count + existing.Count > MaxPrefixes
        ? $"ERR CLIENT TRACKING allows at most {MaxPrefixes} prefixes per client. Use fewer, shorter prefixes"
        : added
            .Select((prefix, i) =>
                FindOverlap(prefix, existing, "an existing") ?? FindOverlap(prefix, added.Skip(i + 1), "another provided"))
            .FirstOrDefault(error => error is not null);

    private static string? FindOverlap(byte[] prefix, IEnumerable<byte[]> others, string kind) =>
        others.FirstOrDefault(other => other.AsSpan().StartsWith(prefix) || prefix.AsSpan().StartsWith(other)) is { } found
            ? $"ERR Prefix '{Errors.Quote(prefix)}' overlaps with {kind} prefix '{Errors.Quote(found)}'. "
                + "Prefixes for a single client must not overlap."
            : null;

    private static TrackingOptions? ReadRedirect(CommandContext context, int index, TrackingOptions options, SessionTable sessions)
    {
        if (options.Redirect != 0)
        {
            return Reject(context, "ERR A client can only redirect to a single other client"u8);
        }

        if (!context.TryReadInteger(index, out var id))
        {
            return null;
        }

        return sessions.Find(id) is null
            ? Reject(context, "ERR The client ID you want redirect to does not exist"u8)
            : options with { Redirect = id };
    }

    private static TrackingOptions? Reject(CommandContext context, ReadOnlySpan<byte> error)
    {
        context.Fail(error);
        return null;
    }
}
