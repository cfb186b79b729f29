using System.Net;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// A connection to a master, with its input and output buffers. It is registered as a session so that it appears in CLIENT LIST and can be
/// closed with CLIENT KILL.
/// </summary>
internal sealed class MasterConnection
{
    private readonly ServerContext _server;
    private readonly RespWriter _output = new(RespVersion.Resp2);

    /// <summary>Starts connecting to the master.</summary>
    /// <exception cref="IOException">The connection attempt can't be started.</exception>
    /// <exception cref="TlsException">The TLS certificates can't be used.</exception>
    public MasterConnection(ServerContext server, string host, IPEndPoint address, bool usesTls, Action<Readiness> serve)
    {
        _server = server;
        Units = new UnitReader(Input);
        var tls = usesTls ? server.Settings.TlsConfiguration ?? ReadCertificates(server) : null;
        var socket = server.Machine.Network.BeginConnect(address);

        // A Raft group connects to a master only to import its data. A standalone replica treats its master as a peer, as in Redis.
        var role = server.Configuration.Raft.IsEnabled ? TlsRole.DialsSource : TlsRole.DialsNode;
        Session = server.Sessions.Add(tls is null ? socket : new TlsSocket(socket, tls, role, host), server.State.Now);
        Session.MasterLink = serve;
        server.Poller.Add(Session.Socket, Session.Token);
        Watch(Readiness.Write);
    }

    public Session Session { get; }

    public MasterInput Input { get; } = new();

    public UnitReader Units { get; }

    /// <summary>Gets whether all queued requests have been sent.</summary>
    public bool IsFlushed => _output.WrittenCount == 0;

    /// <summary>
    /// Reads the available bytes from the socket, and closes the connection at end of stream. Returns whether any bytes were received.
    /// </summary>
    public bool Receive()
    {
        var buffer = Input.Reserve();
        var (total, count) = (0, -1);
        while (total < buffer.Length && (count = Session.Socket.Receive(buffer[total..])) > 0)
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

    /// <summary>
    /// Sends as much queued output as the socket accepts. A send error doesn't close the connection, because the master's last commands may
    /// still be unread.
    /// </summary>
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

    /// <summary>Queues a newline as a keepalive that doesn't acknowledge any offset.</summary>
    public void KeepAlive() => _output.WriteRaw("\n"u8);

    public void Close()
    {
        if (!Session.IsClosed)
        {
            _server.Services.Sockets.Close(Session);
        }
    }

    /// <summary>Loads the TLS certificates on demand, because a server without <c>tls-port</c> doesn't load them at startup.</summary>
    private static TlsConfiguration ReadCertificates(ServerContext server) =>
        new(new TlsFiles(server.Settings.Tls, Path.GetFullPath(server.Configuration.Snapshots.DirectoryPath)), server.Time.GetUtcNow());

    private void Watch(Readiness wanted)
    {
        if (wanted != Session.Watched)
        {
            Session.Watched = wanted;
            _server.Poller.Watch(Session.Socket, Session.Token, wanted);
        }
    }
}
