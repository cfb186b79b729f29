using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Represents a server or a sentinel, as a sentinel describes it.</summary>
internal sealed class Instance(RespValue reply)
{
    private readonly IReadOnlyDictionary<string, RespValue> _fields = reply.AsMap();

    public RedisEndpoint Endpoint => new(this["ip"], (int)GetNumber("port"));

    public string this[string name] => _fields.TryGetValue(name, out var value) ? value.AsString() : "";

    /// <summary>Parses a reply to <c>SENTINEL REPLICAS</c> or <c>SENTINEL SENTINELS</c>.</summary>
    public static List<Instance> ParseAll(RespValue reply) => reply.IsError ? [] : [.. reply.AsArray().Select(one => new Instance(one))];

    /// <summary>Returns the address under which sentinels know a node.</summary>
    /// <remarks>
    /// A sentinel blocks while it looks up a name, so it gets IP addresses. Clients need names only to check a certificate against them.
    /// </remarks>
    public static RedisEndpoint Announce(NodeAddress address, AgentSettings settings) =>
        new(UsesNames(settings) ? address.Name : address.Host, address.Port);

    public static bool UsesNames(AgentSettings settings) => settings.UsesTls || settings.ConnectsByName;

    public long GetNumber(string name) => long.TryParse(this[name], out var number) ? number : 0;

    public bool HasFlag(string flag) => this["flags"].Split(',').Contains(flag);
}
