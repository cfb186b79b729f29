using System.Text;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Discovery;

/// <summary>
/// Publishes <c>+switch-master</c> and <c>+slave</c> after a change of the leader, as a sentinel does.
/// https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
/// </summary>
internal sealed class SentinelEvents(GroupView group, ServerContext server)
{
    /// <summary>The default name in clients and in sentinel.conf.</summary>
    private const string UsualName = "mymaster";

    /// <summary>
    /// A message here makes StackExchange.Redis look for the master again. Its writes would fail until it is disconnected otherwise.
    /// https://stackexchange.github.io/StackExchange.Redis/Configuration
    /// </summary>
    private const string ConfigurationChannel = "__Booksleeve_MasterChanged";
    private const string AllServers = "*";

    /// <summary>An application has one name for a group. Clients must not fill the memory with more.</summary>
    private const int MaxNames = 16;
    private const int MaxNameBytes = 256;

    private readonly HashSet<string> _names = new(ListedNamesOf(server.Configuration.Group), StringComparer.Ordinal);
    private Member? _master;

    /// <summary>The names in SENTINEL MASTERS. Some clients, such as redis-py, look for theirs in that list.</summary>
    public IEnumerable<string> ListedNames => ListedNamesOf(server.Configuration.Group);

    /// <summary>Remembers and returns a client's name for the group. The client ignores events with another name.</summary>
    public string RememberName(ReadOnlySpan<byte> name)
    {
        var text = Encoding.UTF8.GetString(name);
        if (_names.Count < MaxNames && name.Length <= MaxNameBytes)
        {
            _names.Add(text);
        }

        return text;
    }

    /// <summary>Publishes a change of the leader; once a round, before replies are held.</summary>
    public void Step()
    {
        // A leader that does not serve yet would tell the clients that it is a replica.
        if (group.Master is not { } master || master.Id == _master?.Id || !group.HasReadyMaster)
        {
            return;
        }

        var former = _master;
        _master = master;
        PromptSearch();
        foreach (var name in former is null ? [] : _names.ToArray())
        {
            PublishSwitch(name, former!, master, isEncrypted: false);
            PublishSwitch(name, former!, master, isEncrypted: true);
        }
    }

    private static string[] ListedNamesOf(GroupSettings settings) =>
        settings.ServiceName is "" or UsualName ? [UsualName] : [settings.ServiceName, UsualName];

    /// <summary>Publishes to the subscribers with TLS, or to those without, with the ports of their kind.</summary>
    private void PublishSwitch(string name, Member former, Member master, bool isEncrypted)
    {
        string Words(Member member) => $"{member.Client.Host} {group.AddressOf(member, isEncrypted).Port}";
        bool IsMeant(Session session) => session.Socket.IsEncrypted == isEncrypted;
        Publish("+switch-master", $"{name} {Words(former)} {Words(master)}", IsMeant);
        foreach (var replica in group.Replicas)
        {
            var address = group.AddressOf(replica, isEncrypted).Unbracketed;
            Publish("+slave", $"slave {address} {Words(replica)} @ {name} {Words(master)}", IsMeant);
        }
    }

    /// <summary>Makes StackExchange.Redis ask all members for their roles.</summary>
    public void PromptSearch() => Publish(ConfigurationChannel, AllServers);

    private void Publish(string channel, string message, Func<Session, bool>? only = null) =>
        server.Services.Publisher.Publish(Encoding.UTF8.GetBytes(channel), Encoding.UTF8.GetBytes(message), only);
}
