using System.Net;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>One connection to a master, with its buffers. It is a session, so that CLIENT LIST and CLIENT KILL know it.</summary>
internal sealed class MasterConnection
{
    private readonly ServerContext _server;
    private readonly RespWriter _output = new(RespVersion.Resp2);

    /// <summary>Begins to connect.</summary>
    /// <exception cref="IOException">The address cannot be tried.</exception>
    /// <exception cref="TlsException">The certificates are unusable.</exception>
    public MasterConnection(ServerContext server, string host, IPEndPoint address, bool usesTls, Action<Readiness> serve)
    {
        _server = server;
        Units = new UnitReader(Input);
        var tls = usesTls ? server.Settings.TlsContext ?? ReadCertificates(server) : null;
        var socket = server.Machine.Network.Connecting(address);

        // A group connects to a master only to import its data. As in Redis, a standalone replica treats its master as a peer.
        var role = server.Configuration.Group.IsOn ? TlsRole.DialsSource : TlsRole.DialsMember;
        Session = server.Sessions.Add(tls is null ? socket : new TlsSocket(socket, tls, role, host), server.State.Now);
        Session.MasterLink = serve;
        server.Poller.Add(Session.Socket, Session.Token);
        Watch(Readiness.Write);
    }

    public Session Session { get; }

    public MasterInput Input { get; } = new();

    public UnitReader Units { get; }

    /// <summary>Whether all requests have left.</summary>
    public bool IsFlushed => _output.WrittenCount == 0;

    /// <summary>Receives the available bytes, and closes the connection at its end. Returns whether any have come.</summary>
    public bool Receive()
    {
        var room = Input.Reserve();
        var (total, count) = (0, -1);
        while (total < room.Length && (count = Session.Socket.Receive(room[total..])) > 0)
        {
            total += count;
        }

        Input.Advance(total);
        _server.Statistics.InputBytes += total;
        Session.ActiveAt = _server.State.Now;
        if (count == 0)
        {
            Close();
        }

        return total > 0;
    }

    public void Send(params string[] request)
    {
        _output.WriteArrayHeader(request.Length);
        Array.ForEach(request, word => _output.WriteBulkString(ByteText.Encode(word)));
    }

    /// <summary>Sends the requests that fit. A broken connection stays open, since the master's last commands may be unread.</summary>
    public void Flush(bool reads)
    {
        if (Session.IsClosed)
        {
            return;
        }

        if (!IsFlushed)
        {
            var sent = Session.Socket.Send(_output.Written.Span);
            _output.Drop(sent < 0 ? _output.WrittenCount : sent);
        }

        Watch((reads ? Readiness.Read : Readiness.None) | (IsFlushed ? Readiness.None : Readiness.Write));
    }

    /// <summary>Sends an empty line: a sign of life that acknowledges nothing.</summary>
    public void KeepAlive() => _output.WriteRaw("\n"u8);

    public void Close()
    {
        if (!Session.IsClosed)
        {
            _server.Services.Sockets.Close(Session);
        }
    }

    /// <summary>A server without <c>tls-port</c> has loaded no certificates.</summary>
    private static TlsContext ReadCertificates(ServerContext server) =>
        new(new TlsFiles(server.Settings.Tls, Path.GetFullPath(server.Configuration.Snapshots.Folder)), server.Time.GetUtcNow());

    private void Watch(Readiness wanted)
    {
        if (wanted != Session.Watched)
        {
            Session.Watched = wanted;
            _server.Poller.Watch(Session.Socket, Session.Token, wanted);
        }
    }
}
