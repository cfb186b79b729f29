using System.Diagnostics;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Sends the commands that test a connection and report its server's role. It stops sending those that are denied.</summary>
internal sealed class Probe(ConfigurationOptions options)
{
    /// <summary>The trace of all probes, whose spans are never exported.</summary>
    private static readonly ActivityTraceId HiddenTrace = CreateHiddenTrace();

    /// <summary>The commands to skip. If the app disables INFO, it might use a proxy that disconnects on ROLE or HELLO.</summary>
    private readonly HashSet<string> _denied =
        options.CommandMap.ToString().Contains("$INFO=", StringComparison.Ordinal) ? ["ROLE", "HELLO"] : [];

    /// <summary>Gets whether the server permits PING, or null if no PING has been sent yet.</summary>
    /// <remarks>The client closes a connection on which its own PING is denied, so the watchdog must not trigger one then.</remarks>
    public bool? CanPing { get; private set; }

    /// <summary>Tests the connection. Returns whether the server is a primary, or null if its role is unavailable.</summary>
    public async Task<bool?> SendAsync(IServer server)
    {
        using var activity = new Activity(nameof(Probe));
        activity.SetParentId(HiddenTrace, ActivitySpanId.CreateRandom()).Start();
        var isPrimary = await GetRoleAsync(server).ConfigureAwait(false);
        if (isPrimary is null || CanPing is null)
        {
            _ = await TryAsync(server, "PING").ConfigureAwait(false) ?? await TryAsync(server, "ECHO", 0).ConfigureAwait(false);
            CanPing ??= true;
        }

        return isPrimary;
    }

    /// <summary>Returns whether the server is a primary. HELLO needs no permission, so it works where an ACL denies ROLE.</summary>
    private async Task<bool?> GetRoleAsync(IServer server)
    {
        var role = await TryAsync(server, "ROLE").ConfigureAwait(false) is { Length: > 0 } reply
            ? reply[0]
            : (await TryAsync(server, "HELLO").ConfigureAwait(false))?.ToDictionary().GetValueOrDefault("role");
        return role is null ? null : role.ToString() is not ("slave" or "replica");
    }

    /// <summary>Sends a command, and returns null if it's unavailable. Temporary errors are thrown.</summary>
    private async Task<RedisResult?> TryAsync(IServer server, string command, params object[] arguments)
    {
        try
        {
            return _denied.Contains(command) ? null : await server.ExecuteAsync(command, arguments).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisCommandException or NotSupportedException
            || (exception is RedisServerException && exception.Message.Split(' ')[0] is not ("BUSY" or "LOADING" or "MASTERDOWN")))
        {
            _denied.Add(command);
            CanPing = command == "PING" && exception is RedisServerException ? false : CanPing;
            return null;
        }
    }

    // Suppress the probes' spans with a listener. An unsampled parent isn't enough, because Aspire samples everything in development.
    private static ActivityTraceId CreateHiddenTrace()
    {
        var trace = ActivityTraceId.CreateRandom();
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = source => source.Name.EndsWith("StackExchangeRedis", StringComparison.Ordinal),
            ActivityStarted = activity =>
            {
                if (activity.TraceId == trace)
                {
                    (activity.IsAllDataRequested, activity.ActivityTraceFlags) = (false, ActivityTraceFlags.None);
                }
            },
        });
        return trace;
    }
}
