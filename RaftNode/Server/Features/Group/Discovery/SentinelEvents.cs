using System.Text;
using RaftNode.Raft.Membership;

namespace RaftNode.Server.Features.Group.Discovery;

/// <summary>
/// Tells those who have subscribed to it, as they do at a sentinel, that another member leads: <c>+switch-master mymaster old-ip old-port new-ip
/// new-port</c>, and then <c>+slave</c> for each that follows it. https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/
/// </summary>
internal sealed class SentinelEvents(GroupView group, ServerParts server)
{
    /// <summary>The name that clients use unless they are told otherwise.</summary>
    public const string UsualName = "mymaster";

    /// <summary>
    /// The channel on which StackExchange.Redis listens for changes of masters and replicas, with the word that has it look at all servers anew. Its
    /// writes would fail until the former leader ends its connection otherwise. https://stackexchange.github.io/StackExchange.Redis/Configuration
    /// </summary>
    private const string ConfigurationChannel = "__Booksleeve_MasterChanged";
    private const string AllServers = "*";

    /// <summary>An application has one name for a group. What anybody can send must not fill the memory, nor make a change of the leader dear.</summary>
    private const int MaxNames = 16;
    private const int MaxNameBytes = 256;

    private readonly HashSet<string> _names = new(StringComparer.Ordinal) { UsualName };
    private Member? _master;

    /// <summary>Remembers what a client calls the group: it takes no notice of events about another name.</summary>
    public string Know(ReadOnlySpan<byte> name)
    {
        var text = Encoding.UTF8.GetString(name);
        if (_names.Count < MaxNames && name.Length <= MaxNameBytes)
        {
            _names.Add(text);
        }

        return text;
    }

    /// <summary>Tells what is new; once a round, before the replies are looked at.</summary>
    public void Step()
    {
        if (group.Master is not { } master || master.Id == _master?.Id)
        {
            return;
        }

        var former = _master;
        _master = master;
        Publish(ConfigurationChannel, AllServers);
        foreach (var name in former is null ? [] : _names.ToArray())
        {
            var now = $"{master.Client.Host} {master.Client.Port}";
            Publish("+switch-master", $"{name} {former!.Client.Host} {former.Client.Port} {now}");
            foreach (var replica in group.Replicas)
            {
                Publish("+slave", $"slave {GroupAddress.Text(replica.Client)} {replica.Client.Host} {replica.Client.Port} @ {name} {now}");
            }
        }
    }

    private void Publish(string channel, string message) => server.Publisher.Publish(Encoding.UTF8.GetBytes(channel), Encoding.UTF8.GetBytes(message));
}
