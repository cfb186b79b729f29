namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>The target of the lines of the log.</summary>
internal interface ILogTarget
{
    /// <summary>Writes whole lines.</summary>
    /// <exception cref="IOException">The target does not accept the lines.</exception>
    void Write(ReadOnlySpan<byte> lines);
}
