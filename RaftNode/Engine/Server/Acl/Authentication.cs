using System.Runtime.InteropServices;
using System.Text;
using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Acl;

/// <summary>Gives connections their users.</summary>
internal sealed class Authentication(UserTable users, DenialLog denials, UserSettings settings)
{
    /// <summary>The connections by user name, so that a change of a user doesn't visit the connections of other users.</summary>
    private readonly Dictionary<string, HashSet<Session>> _sessions = new(StringComparer.Ordinal);

    /// <summary>Whether the default user has no password, which protected mode guards against.</summary>
    public bool LacksPassword => users.Default.Passwords.AreWaived;

    /// <summary>Whether a client has to send AUTH first.</summary>
    public bool IsDue(Session session) => !session.IsAuthenticated && !users.IsOpen;

    /// <summary>Makes a new or reset connection the user of its certificate, or else the default user.</summary>
    public void Begin(Session session)
    {
        // A client that connects while there is no password stays authenticated when one is set.
        Assign(session, users.Default, isAuthenticated: users.IsOpen);
        if (settings.CertificateUser == CertificateUser.Off || session.Socket.PeerNames is not { } certificate)
        {
            return;
        }

        var texts = settings.CertificateUser == CertificateUser.Uri ? certificate.Uris : [certificate.CommonName ?? ""];
        var names = texts.Select(Encoding.UTF8.GetBytes).ToArray();
        if (names.Select(name => users.Find(AclText.Decode(name))).FirstOrDefault(one => one is { IsEnabled: true }) is { } user)
        {
            Assign(session, user, isAuthenticated: true);
        }
        else
        {
            denials.Add(session, "tls-cert", denied: [], names.FirstOrDefault());
        }
    }

    /// <summary>Changes the user of a connection, or logs the failed command.</summary>
    public bool TrySignIn(Session session, ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, ReadOnlySpan<byte> command)
    {
        if (users.Find(AclText.Decode(name)) is { } user && user.Accepts(password))
        {
            Assign(session, user, isAuthenticated: true);
            return true;
        }

        denials.Add(session, "auth", command, name);
        return false;
    }

    /// <summary>Gives a connection a user without checking a password.</summary>
    public void Assign(Session session, User user, bool isAuthenticated)
    {
        Forget(session);
        session.SetUser(user, isAuthenticated);
        (CollectionsMarshal.GetValueRefOrAddDefault(_sessions, user.Name, out _) ??= []).Add(session);
    }

    public Session[] SessionsOf(string name) => _sessions.TryGetValue(name, out var sessions) ? [.. sessions] : [];

    public void Forget(Session session)
    {
        if (_sessions.TryGetValue(session.User.Name, out var sessions) && sessions.Remove(session) && sessions.Count == 0)
        {
            _sessions.Remove(session.User.Name);
        }
    }
}
