using System.Buffers;
using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Monitor;

/// <summary>Sends executed commands to the clients in MONITOR mode, and prevents those clients from reading or writing keys.</summary>
internal sealed class Monitors(ServerCore server) : Guard
{
    private readonly List<Session> _sessions = [];
    private readonly ArrayBufferWriter<byte> _line = new();

    public CommandObserver Observer { get; } = new();

    public override string? Check(Session session, Command command, in RespRequest request) =>
        session.IsMonitor && (Transaction.GetFlags(session, command) & CommandUse.DataFlags) != CommandFlags.None
            ? Errors.NotForMonitors
            : null;

    /// <summary>Adds a client to the list of monitors.</summary>
    public void Add(Session session)
    {
        if (!session.IsMonitor)
        {
            session.IsMonitor = true;
            _sessions.Add(session);
            UpdateState();
        }
    }

    /// <summary>Removes a client from the list of monitors. Does nothing if the client isn't a monitor.</summary>
    public void Remove(Session session)
    {
        if (session.IsMonitor)
        {
            session.IsMonitor = false;
            _sessions.Remove(session);
            UpdateState();
        }
    }

    private void UpdateState()
    {
        IsEnabled = _sessions.Count > 0;
        Observer.Executed = IsEnabled ? Broadcast : null;
    }

    /// <summary>Sends a command to all monitors, formatted like <c>1700000000.123456 [0 127.0.0.1:50000] "GET" "key"</c>.</summary>
    /// <param name="session">The client that sent the command.</param>
    /// <param name="request">The command and its arguments.</param>
    /// <param name="redacted">The indexes of the arguments to redact.</param>
    private void Broadcast(Session session, in RespRequest request, IReadOnlyList<int> redacted)
    {
        redacted = SecretArguments.Find(request, redacted);
        _line.Clear();
        var microseconds = (server.DataTime.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var source = GetSource(session);
        Write(
            string.Create(
                CultureInfo.InvariantCulture, $"{microseconds / 1_000_000}.{microseconds % 1_000_000:D6} [{session.Database} {source}]"));
        for (var i = 0; i < request.Count; i++)
        {
            Write(" ");
            if (redacted.Contains(i))
            {
                Write("\"(redacted)\"");
            }
            else
            {
                QuotedText.Write(request[i], _line);
            }
        }

        foreach (var monitor in _sessions)
        {
            server.Outputs.ReplyTo(monitor).WriteSimpleString(_line.WrittenSpan);
        }
    }

    /// <summary>
    /// Returns the source of a command for MONITOR output. Replicated commands use a source that looks like an address, such as
    /// <c>raft:0</c>, because client libraries split it at the colon.
    /// </summary>
    private string GetSource(Session session) =>
        server.Context.IsInScript ? "lua"
        : session.IsReplay ? (server.Configuration.Raft.IsEnabled ? "raft:0" : "master:0")
        : session.Socket.IsUnix ? $"unix:{server.Settings.UnixSocket}"
        : session.Socket.RemoteAddress;

    private void Write(string text) => Encoding.UTF8.GetBytes(text, _line);
}
