namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>Writes log lines to standard output.</summary>
internal sealed class StandardOutput : ILogTarget
{
    private readonly Stream _stream = Console.OpenStandardOutput();

    public void Write(ReadOnlySpan<byte> lines)
    {
        _stream.Write(lines);
        _stream.Flush();
    }
}
