namespace Operations.Deployments;

/// <summary>A point at which an operation can be interrupted.</summary>
/// <param name="Caller">The node or AppHost that sent the command, or the node that the event is about.</param>
/// <param name="Target">The node that ran the command, or null for an event.</param>
/// <param name="Name">The name of the command or event.</param>
internal sealed record Step(string Caller, string? Target, string Name)
{
    public const string AppHost = "apphost";
    public const string Promotion = "promoted";

    /// <summary>The commands that change nothing. Every other command is a step.</summary>
    private const string ReadOnlyCommands =
        ",ping,info,role,auth,hello,select,echo,time,dbsize,exists,get,scan,type,command,subscribe,psubscribe,monitor,lastsave,wait,"
        + "waitaof,memory,latency,slowlog,readonly,asking,quit,multi,exec,pubsub,config get,client list,client info,client id,"
        + "client setname,client setinfo,acl getuser,acl list,acl users,acl whoami,acl dryrun,function list,function dump,cluster info,"
        + "cluster nodes,cluster slots,cluster shards,cluster myid,cluster myshardid,cluster replicas,cluster links,cluster keyslot,"
        + "cluster countkeysinslot,cluster getkeysinslot,cluster count-failure-reports,cluster getslotmigrations,sentinel master,"
        + "sentinel masters,sentinel replicas,sentinel slaves,sentinel sentinels,sentinel get-master-addr-by-name,sentinel ckquorum,"
        + "sentinel myid,acl log,";

    /// <summary>The log messages with which Redis and Valkey report the steps that they take on their own.</summary>
    private static readonly (string Text, string Name)[] Events =
    [
        ("MASTER MODE enabled", Promotion), ("PRIMARY MODE enabled", Promotion), ("Failover election won", Promotion),
        ("Failover request granted for replid", Promotion), ("Ready to accept connections", "started"),
        ("Before turning into a replica", "demoted"),
        ("sync: Flushing old data", "flushing"), ("sync: Finished with success", "synchronized"),
        ("+selected-slave", "selected-replica"), ("+failover-state-wait-promotion", "awaiting-promotion"),
        ("+promoted-slave", "saw-promotion"), ("+switch-master", "switched-primary"),
    ];

    public static Step? FromLogLine(string node, string line) =>
        Array.Find(Events, known => line.Contains(known.Text, StringComparison.Ordinal)).Name is { } name ? new(node, null, name) : null;

    public static bool IsReadOnly(string[] command) => IsListed(command.Take(1)) || IsListed(command.Take(2));

    /// <summary>Returns the step for a command. The name omits addresses and values.</summary>
    public static Step FromCommand(string caller, string target, string[] command)
    {
        string[] words = [.. command.Take(4).Select(word => word.ToLowerInvariant())];
        string[] name = words switch
        {
            ["config", "set", var setting, ..] => ["config-set", setting],
            ["sentinel", "set", _, var setting] => ["sentinel-set", setting],
            ["cluster", "setslot", _, var action] => ["cluster-setslot", action],
            ["cluster" or "sentinel" or "acl" or "client" or "config", _, ..] or ["replicaof", "no", ..] => words[..2],
            _ => words[..1],
        };
        return new(caller, target, string.Join('-', name));
    }

    private static bool IsListed(IEnumerable<string> words) =>
        ReadOnlyCommands.Contains($",{string.Join(' ', words)},", StringComparison.OrdinalIgnoreCase);
}
