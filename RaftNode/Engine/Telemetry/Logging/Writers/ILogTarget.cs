namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>Represents a destination for log output.</summary>
internal interface ILogTarget
{
    /// <summary>Writes one or more complete lines.</summary>
    /// <exception cref="IOException">The lines can't be written.</exception>
    void Write(ReadOnlySpan<byte> lines);
}
