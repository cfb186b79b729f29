namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Holds what a sentinel knows about a master, a replica or another sentinel.</summary>
internal sealed class MonitoredInstance(string host, int port, long now)
{
    public string Host => host;

    public int Port => port;

    public string RunId { get; set; } = "";

    /// <summary>Gets or sets the server that the sentinel is connected to, or null.</summary>
    public Server? Server { get; set; }

    public bool IsAuthenticated { get; set; }

    /// <summary>Gets or sets a value indicating whether a paused server is blocking a hello message, and the commands behind it.</summary>
    public bool IsBlocked { get; set; }

    public long NextPing { get; set; }

    public long NextHello { get; set; }

    /// <summary>Gets or sets the time of the oldest ping that hasn't had a valid reply, or null if there is none.</summary>
    public long? PingSent { get; set; } = now;

    public long LastValidReply { get; set; } = now;

    public long LastHello { get; set; } = now;

    public long? LastInfo { get; set; }

    public bool IsDown { get; set; }

    public long? DownSince { get; set; }

    /// <summary>Gets or sets the host of the master that the server reported, or null if it reported being a master.</summary>
    public string? MasterHost { get; set; }

    public long RoleSince { get; set; } = now;

    public bool IsLinked { get; set; }

    public int Priority { get; set; } = 100;

    public long Offset { get; set; }
}
