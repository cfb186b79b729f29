using System.Text;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Discovery;

/// <summary>
/// Publishes the Sentinel <c>+switch-master</c> and <c>+slave</c> events when the leader changes. See
/// https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
/// </summary>
internal sealed class SentinelEvents(RaftView group, ServerContext server)
{
    /// <summary>The default service name used by clients and by sentinel.conf.</summary>
    private const string DefaultName = "mymaster";

    /// <summary>
    /// The pub/sub channel that makes StackExchange.Redis rediscover the master. Without a message on this channel, its writes would fail
    /// until it is disconnected. See https://stackexchange.github.io/StackExchange.Redis/Configuration
    /// </summary>
    private const string ConfigurationChannel = "__Booksleeve_MasterChanged";
    private const string AllServers = "*";

    /// <summary>
    /// The maximum number of service names to remember. An app needs only one name, and the limit prevents clients from exhausting memory.
    /// </summary>
    private const int MaxNames = 16;
    private const int MaxNameBytes = 256;

    private readonly HashSet<string> _names = new(GetListedNames(server.Configuration.Raft), StringComparer.Ordinal);
    private Member? _master;

    /// <summary>
    /// Gets the service names listed by SENTINEL MASTERS. Some clients, such as redis-py, search that list for their service name.
    /// </summary>
    public IEnumerable<string> ListedNames => GetListedNames(server.Configuration.Raft);

    /// <summary>
    /// Records and returns the service name that a client uses for the group. Events are published under each recorded name because clients
    /// ignore events for other names.
    /// </summary>
    public string RememberName(ReadOnlySpan<byte> name)
    {
        var text = Encoding.UTF8.GetString(name);
        if (_names.Count < MaxNames && name.Length <= MaxNameBytes)
        {
            _names.Add(text);
        }

        return text;
    }

    /// <summary>
    /// Publishes the events for a leader change, if there was one. Called once per event loop iteration, before replies are held.
    /// </summary>
    public void Step()
    {
        // Wait until the new leader is serving. Until then, it would report itself to clients as a replica.
        if (group.Master is not { } master || master.Id == _master?.Id || !group.HasReadyMaster)
        {
            return;
        }

        var former = _master;
        _master = master;
        TriggerDiscovery();
        foreach (var name in former is null ? [] : _names.ToArray())
        {
            PublishSwitch(name, former!, master, isEncrypted: false);
            PublishSwitch(name, former!, master, isEncrypted: true);
        }
    }

    private static string[] GetListedNames(RaftHostSettings settings) =>
        settings.ServiceName is "" or DefaultName ? [DefaultName] : [settings.ServiceName, DefaultName];

    /// <summary>
    /// Publishes the failover events to either the TLS subscribers or the plaintext subscribers, with the matching ports.
    /// </summary>
    private void PublishSwitch(string name, Member former, Member master, bool isEncrypted)
    {
        string FormatAddress(Member member) => $"{member.Client.Host} {group.GetAddress(member, isEncrypted).Port}";
        bool IsRecipient(Session session) => session.Socket.IsEncrypted == isEncrypted;
        Publish("+switch-master", $"{name} {FormatAddress(former)} {FormatAddress(master)}", IsRecipient);
        foreach (var replica in group.Replicas)
        {
            var address = group.GetAddress(replica, isEncrypted).Unbracketed;
            Publish("+slave", $"slave {address} {FormatAddress(replica)} @ {name} {FormatAddress(master)}", IsRecipient);
        }
    }

    /// <summary>Prompts StackExchange.Redis clients to query the role of every node again.</summary>
    public void TriggerDiscovery() => Publish(ConfigurationChannel, AllServers);

    private void Publish(string channel, string message, Func<Session, bool>? filter = null) =>
        server.Services.Publisher.Publish(Encoding.UTF8.GetBytes(channel), Encoding.UTF8.GetBytes(message), filter);
}
