namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Holds a fix for each known cause. The defaults apply to any app, and a language or a client replaces some of them.</summary>
internal sealed record FixTable
{
    public Fix StaysOnReplica { get; init; } = new(
        "Reconnect each time Redis replies READONLY. Once isn't enough, because the address can lead to the old primary for a while. "
        + "A replica accepts PUBLISH, so on a connection that only publishes, also delete an unused key every few seconds.");

    public Fix IgnoresSilence { get; init; } = new(
        "Set a read timeout that exceeds your longest blocking command, and reconnect after a timeout. For subscribers, enable TCP "
        + "keepalive with a short idle time.");

    public Fix MissingScript { get; init; } = new("Send the script's text instead of its hash when Redis replies NOSCRIPT.");

    public Fix MissingGroup { get; init; } = new(
        "When Redis replies NOGROUP, create the group again with MKSTREAM, and ignore a BUSYGROUP reply.");

    public Fix MissingIndex { get; init; } = new(
        "When Redis replies that the index doesn't exist, create it again with FT.CREATE, and ignore an \"Index already exists\" reply. "
        + "Search results are incomplete until Redis has indexed the existing keys.");

    public Fix LostSubscription { get; init; } = new("Subscribe again each time the client reconnects.");

    public Fix Exits { get; init; } = new(
        "Catch Redis errors inside each background loop, and retry after a delay. If the loop belongs to a framework, run the app under "
        + "a supervisor that restarts it, and accept this finding.");

    public Fix ExitsAtStartup { get; init; } = new(
        "Retry the first connection until Redis is back, or connect in the background and send no commands during startup. If exiting "
        + "is intended, accept this finding.");

    public Fix GivesUpAtStartup { get; init; } = new("Retry until Redis is back. Don't cache a failed connection attempt.");

    /// <summary>Gets a client's fix for a subscription that fails at startup, or null if <see cref="GivesUpAtStartup"/> applies.</summary>
    public Fix? GivesUpSubscribing { get; init; }

    public Fix Unknown { get; init; } = new(
        "The cause isn't a known one. Check the console log. Look for a loop that an error has ended, a cached failure, or data that "
        + "the app creates only at startup.");
}
