using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Logs the refused handshakes at the port of a setting. A host that repeats its mistake does not fill the log.</summary>
internal sealed class RefusedHandshakes(ILogger log, string portSetting)
{
    private readonly LogThrottle _throttle = new();

    public void Add(string address, string problem, long nowMilliseconds)
    {
        if (_throttle.Admits($"{address[..address.LastIndexOf(':')]} {problem}", TimeSpan.FromMilliseconds(nowMilliseconds)))
        {
            log.HandshakeRefused(address, portSetting, problem);
        }
    }
}
