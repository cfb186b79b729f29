using System.Text;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Describes a fault between all clients and all nodes. Only a drill injects or ends such a fault.</summary>
internal abstract record ClientFault() : NetworkFault(Nodes: [])
{
    /// <summary>Gets a value indicating whether the open connections are closed when the fault begins.</summary>
    public virtual bool ClosesConnections => false;

    protected override bool Matches(Link link) => link.From is null;

    protected override LinkRule Apply(LinkRule rule) => rule;

    /// <summary>Closes the open connections and rejects new ones.</summary>
    /// <param name="ClosesPorts">Whether new connections are refused. Otherwise, they're reset, which lets the relay see them.</param>
    internal sealed record Refusal(bool ClosesPorts = true) : ClientFault
    {
        public override string Description => "clients are refused";

        public override bool ClosesConnections => true;
    }

    /// <summary>Disconnects the open connections from their nodes without notifying the clients. New connections work.</summary>
    internal sealed record Silence : ClientFault
    {
        /// <summary>
        /// The time after which an idle connection is reset if its packets can't be dropped. The reset emulates the client's TCP keepalive,
        /// which the AppHost's operating system would otherwise answer. Node.js clients detect a dead host in about 40 seconds.
        /// </summary>
        public static readonly TimeSpan KeepAliveTime = TimeSpan.FromSeconds(40);

        public override string Description => "the existing client connections are unresponsive";

        public override bool ClosesConnections => true;
    }

    /// <summary>Delays the replies to clients. The traffic between nodes isn't delayed, so no failover begins.</summary>
    internal sealed record SlowReplies(TimeSpan Delay) : ClientFault
    {
        public override string Description => $"replies are delayed by {Format(Delay)}";

        protected override bool Matches(Link link) => link.To is null;

        protected override LinkRule Apply(LinkRule rule) => rule with { Delay = rule.Delay + Delay };
    }

    /// <summary>Closes the open connections, and alters the passwords that clients send so that the nodes reject them.</summary>
    internal sealed record WrongPasswords : ClientFault
    {
        private readonly byte[][] _passwords;

        public WrongPasswords(IEnumerable<string> passwords) =>
            _passwords = [.. passwords.Distinct().Select(password => Encoding.UTF8.GetBytes($"\r\n{password}\r\n"))];

        public override string Description => "passwords are rejected";

        public override bool ClosesConnections => true;

        public override void Alter(Span<byte> requests)
        {
            var auth = Math.Max(requests.IndexOf("$4\r\nAUTH\r\n"u8), requests.IndexOf("$4\r\nauth\r\n"u8));
            var rest = auth < 0 ? [] : requests[auth..];
            foreach (var password in _passwords)
            {
                for (var at = rest.IndexOf(password); at >= 0; at = rest.IndexOf(password))
                {
                    rest[at + "\r\n".Length] ^= 1;
                }
            }
        }
    }
}
