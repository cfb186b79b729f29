using System.Text;
using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Users;

/// <summary>Gives connections their users.</summary>
internal sealed class Authentication(UserTable users, DenialLog denials, UserSettings settings)
{
    /// <summary>Whether the default user has no password, which protected mode guards against.</summary>
    public bool LacksPassword => users.Default.Passwords.AreWaived;

    /// <summary>Whether a client has to send AUTH first.</summary>
    public bool IsDue(Session session) => !session.IsAuthenticated && !users.IsOpen;

    /// <summary>Makes a new or reset connection the user of its certificate, or else the default user.</summary>
    public void Begin(Session session)
    {
        // A client that connects while there is no password stays authenticated when one is set.
        session.SetUser(users.Default, isAuthenticated: users.IsOpen);
        if (settings.CertificateUser == CertificateUser.Off || session.Socket.PeerNames is not { } certificate)
        {
            return;
        }

        var texts = settings.CertificateUser == CertificateUser.Uri ? certificate.Uris : [certificate.CommonName ?? ""];
        var names = texts.Select(Encoding.UTF8.GetBytes).ToArray();
        if (names.Select(name => users.Find(AclText.Decode(name))).FirstOrDefault(one => one is { IsEnabled: true }) is { } user)
        {
            session.SetUser(user, isAuthenticated: true);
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
            session.SetUser(user, isAuthenticated: true);
            return true;
        }

        denials.Add(session, "auth", command, name);
        return false;
    }
}
