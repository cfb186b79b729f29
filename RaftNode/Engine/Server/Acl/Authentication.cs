using System.Runtime.InteropServices;
using System.Text;
using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Acl;

/// <summary>Authenticates connections and tracks the ACL user of each connection.</summary>
internal sealed class Authentication(UserTable users, DenialLog denials, UserSettings settings)
{
    /// <summary>The connections indexed by user name, so that changing a user doesn't require a scan of all connections.</summary>
    private readonly Dictionary<string, HashSet<Session>> _sessions = new(StringComparer.Ordinal);

    /// <summary>
    /// Gets a value indicating whether the default user has no password. In that case, protected mode rejects remote clients.
    /// </summary>
    public bool HasNoPassword => users.Default.Passwords.IsNoPass;

    /// <summary>Returns whether the client must authenticate before it can run commands.</summary>
    public bool IsRequired(Session session) => !session.IsAuthenticated && !users.IsOpen;

    /// <summary>
    /// Assigns the initial user to a new or reset connection: the user that matches the client's TLS certificate, or otherwise the default
    /// user.
    /// </summary>
    public void Begin(Session session)
    {
        // A client that connects while no password is required stays authenticated if a password is set later.
        Assign(session, users.Default, isAuthenticated: users.IsOpen);
        if (settings.CertificateUser == CertificateUser.Off || session.Socket.PeerNames is not { } certificate)
        {
            return;
        }

        var texts = settings.CertificateUser == CertificateUser.Uri ? certificate.Uris : [certificate.CommonName ?? ""];
        var names = texts.Select(Encoding.UTF8.GetBytes).ToArray();
        if (names.Select(name => users.Find(AclText.Decode(name)))
            .FirstOrDefault(candidate => candidate is { IsEnabled: true }) is { } user)
        {
            Assign(session, user, isAuthenticated: true);
        }
        else
        {
            denials.Add(session, "tls-cert", denied: [], names.FirstOrDefault());
        }
    }

    /// <summary>Authenticates a connection as the specified user. A failed attempt is recorded in the ACL log.</summary>
    public bool TryAuthenticate(Session session, ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, ReadOnlySpan<byte> command)
    {
        if (users.Find(AclText.Decode(name)) is { } user && user.Accepts(password))
        {
            Assign(session, user, isAuthenticated: true);
            return true;
        }

        denials.Add(session, "auth", command, name);
        return false;
    }

    /// <summary>Assigns a user to a connection without checking a password.</summary>
    public void Assign(Session session, User user, bool isAuthenticated)
    {
        Forget(session);
        session.SetUser(user, isAuthenticated);
        (CollectionsMarshal.GetValueRefOrAddDefault(_sessions, user.Name, out _) ??= []).Add(session);
    }

    public Session[] GetSessions(string name) => _sessions.TryGetValue(name, out var sessions) ? [.. sessions] : [];

    public void Forget(Session session)
    {
        if (_sessions.TryGetValue(session.User.Name, out var sessions) && sessions.Remove(session) && sessions.Count == 0)
        {
            _sessions.Remove(session.User.Name);
        }
    }
}
