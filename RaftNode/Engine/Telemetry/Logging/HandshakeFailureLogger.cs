using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Logs failed TLS handshakes on one port. Repeated failures from the same host are rate-limited.</summary>
internal sealed class HandshakeFailureLogger(ILogger log, string portSetting)
{
    private readonly LogThrottle _throttle = new();

    public void Add(string address, string error, long nowMilliseconds)
    {
        if (_throttle.ShouldLog($"{address[..address.LastIndexOf(':')]} {error}", TimeSpan.FromMilliseconds(nowMilliseconds)))
        {
            log.HandshakeRefused(address, portSetting, error);
        }
    }
}
