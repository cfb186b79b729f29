namespace RaftNode.Network.Tls.Engines;

/// <summary>A pass-through engine for a node that has connected without TLS.</summary>
internal sealed class PlaintextEngine(ByteQueue input, ByteQueue output) : ITlsEngine
{
    public byte[]? PeerCertificate => null;

    public bool TryHandshake() => true;

    public int Read(Span<byte> target) => input.Length == 0 ? -1 : input.MoveTo(target);

    public void Write(ReadOnlySpan<byte> bytes) => output.Add(bytes);

    public void WriteCloseNotify()
    {
    }

    public void Dispose()
    {
    }
}
