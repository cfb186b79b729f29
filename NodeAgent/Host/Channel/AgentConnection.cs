using System.Net;
using System.Net.Sockets;
using System.Text;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Channel;

/// <summary>Exchanges encrypted frames with another agent. It's used on one thread.</summary>
/// <remarks>Each side starts with an introduction. A side that closes the connection on purpose sends a goodbye first.</remarks>
internal sealed class AgentConnection(NetworkStream stream, string peer, byte[] sendKey, byte[] receiveKey) : IDisposable
{
    /// <summary>The maximum size of a message, which is far more than the status of any node.</summary>
    private const int MaxMessageBytes = 1024 * 1024;

    /// <summary>The maximum size of an introduction, which limits the memory that an unauthenticated peer can use.</summary>
    private const int MaxIntroductionBytes = 512;

    /// <summary>The maximum number of frames that wait for space in the socket's buffer.</summary>
    private const int MaxUnsentFrames = 256;

    private const long GoodbyeId = 0;

    /// <summary>
    /// The time for which the socket stays open after a goodbye. A closed socket would reset the connection when a partition heals, before
    /// the goodbye arrives. This time exceeds <see cref="AgentSettings.ExitEvidenceTime"/>, so the peer ignores a later reset.
    /// </summary>
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(30);

    private readonly FrameCipher _sender = new(sendKey);
    private readonly FrameCipher _receiver = new(receiveKey);
    private readonly CancellationTokenSource _linger = new();
    private Task _lastWrite = Task.CompletedTask;
    private int _unsent;

    /// <summary>Gets the name of the other node. It's empty for an operator's command.</summary>
    public string Peer => peer;

    /// <summary>Gets a random ID of the other agent's process.</summary>
    public string PeerInstance { get; private set; } = "";

    /// <summary>Gets the address that the other node reports. The socket's remote address can belong to a proxy.</summary>
    public IPAddress? PeerAddress { get; private set; }

    public bool IsOpen { get; private set; } = true;

    public void Introduce(Identity identity) => Send(new(0, Encoding.UTF8.GetBytes($"{identity.Instance} {identity.Address}")));

    /// <summary>Reads the other side's introduction, which proves that it has the node secret and the expected name.</summary>
    /// <exception cref="InvalidDataException">The other side has a different key.</exception>
    public async Task AuthenticateAsync(CancellationToken cancellationToken)
    {
        var frame = await _receiver.ReadAsync(stream, MaxIntroductionBytes, cancellationToken) ?? throw new EndOfStreamException();
        var words = Encoding.UTF8.GetString(frame.Body).Split(' ');
        PeerInstance = words[0];
        PeerAddress = IPAddress.TryParse(words.ElementAtOrDefault(1), out var address) ? address : null;
    }

    /// <summary>Queues a frame with a positive ID. The frame is dropped if the peer has stopped reading.</summary>
    public void Send(Frame frame)
    {
        if (IsOpen && _unsent < MaxUnsentFrames)
        {
            _lastWrite = WriteAsync(_lastWrite, _sender.Encrypt(frame));
        }
    }

    /// <summary>Receives frames until the connection ends, and disposes of it. Returns whether the peer seems to have exited.</summary>
    public async Task<bool> ReceiveAsync(Action<Frame> receive)
    {
        var evidence = new Deadline(AgentSettings.ExitEvidenceTime);
        while (await ReadAsync() is { } frame)
        {
            evidence = new(AgentSettings.ExitEvidenceTime);
            if (frame.Id == GoodbyeId)
            {
                IsOpen = false;
                break;
            }

            if (IsOpen)
            {
                receive(frame);
            }
        }

        var hasExited = IsOpen && !evidence.HasPassed;
        Dispose();
        return hasExited;
    }

    /// <summary>Closes the connection, and tells the peer that this agent is still running.</summary>
    public void Close()
    {
        if (IsOpen)
        {
            IsOpen = false;
            _lastWrite = WriteAsync(_lastWrite, _sender.Encrypt(new(GoodbyeId, [])));
            _linger.CancelAfter(LingerTime);
        }
    }

    public void Dispose()
    {
        IsOpen = false;
        stream.Dispose();
        _linger.Dispose();
        _sender.Dispose();
        _receiver.Dispose();
    }

    private async Task<Frame?> ReadAsync()
    {
        try
        {
            return await _receiver.ReadAsync(stream, MaxMessageBytes, _linger.Token);
        }
        catch (InvalidDataException)
        {
            Close();
            return null;
        }
        catch (Exception exception) when (Tcp.IsFailure(exception))
        {
            // A timeout or an unreachable network isn't evidence of an exit.
            IsOpen &= exception is EndOfStreamException
                or { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionReset } };
            return null;
        }
    }

    private async Task WriteAsync(Task previous, byte[] bytes)
    {
        _unsent++;
        await previous;
        try
        {
            await stream.WriteAsync(bytes, CancellationToken.None);
        }
        catch (Exception exception) when (Tcp.IsFailure(exception))
        {
            // The reader finds out why the connection ended, because a goodbye can still be waiting for it.
        }

        _unsent--;
    }
}
