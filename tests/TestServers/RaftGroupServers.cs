using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;

namespace TestServers;

/// <summary>RaftNode servers that are a Raft group, or are to become one. They die with the test process.</summary>
public sealed class RaftGroupServers : IAsyncDisposable
{
    /// <summary>The secret that the members prove to know when they connect to each other.</summary>
    public const string Secret = "0123456789abcdef";

    private const string PasswordSetting = "--requirepass";
    private const string PortSetting = "--raft.port";

    private readonly List<(RaftNodeProcess Process, string[] Arguments)> _servers = [];

    /// <summary>Starts the servers that need no environment of their own; as processes unless it is set.</summary>
    public StartServer Start { get; init; } = ProcessRun.With(environment: null);

    /// <summary>The servers, in the order in which they became members.</summary>
    public IReadOnlyList<RaftNodeProcess> Servers => [.. _servers.Select(server => server.Process)];

    /// <summary>The password of all, or null.</summary>
    public string? Password => _servers is [(_, var arguments), ..] && Array.IndexOf(arguments, PasswordSetting) is >= 0 and var index ? arguments[index + 1] : null;

    /// <summary>The specification that an administrator needs to form the group.</summary>
    public TopologySpecification Specification => new()
    {
        Mode = RedisMode.Raft,
        DataNodes = [.. Servers.Select(server => new TopologyNode(server.Endpoint))],
        Password = Password,
    };

    /// <summary>Starts servers that are members of nothing yet.</summary>
    public static Task<RaftGroupServers> StartAsync(int count, params string[] settings) =>
        StartByAsync(ProcessRun.With(environment: null), count, settings);

    /// <inheritdoc cref="StartAsync"/>
    public static async Task<RaftGroupServers> StartByAsync(StartServer start, int count, params string[] settings)
    {
        var group = new RaftGroupServers { Start = start };
        try
        {
            for (var i = 0; i < count; i++)
            {
                await group.AddServerAsync(settings);
            }

            return group;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts servers and makes a group of them: the first one founds it, the others join.</summary>
    public static Task<RaftGroupServers> FormAsync(int count = 3, params string[] settings) =>
        FormByAsync(ProcessRun.With(environment: null), count, settings);

    /// <inheritdoc cref="FormAsync(int, string[])"/>
    public static async Task<RaftGroupServers> FormByAsync(StartServer start, int count, params string[] settings)
    {
        var group = await StartByAsync(start, count, settings);
        try
        {
            await group.FormAsync();
            return group;
        }
        catch
        {
            await group.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts one more server, which is a member of nothing yet.</summary>
    public Task<RaftNodeProcess> AddServerAsync(params string[] settings) => AddServerAsync(environment: null, settings);

    /// <inheritdoc cref="AddServerAsync(string[])"/>
    /// <param name="environment">The variables of its environment beside those of the tests.</param>
    /// <param name="settings">Further settings.</param>
    public async Task<RaftNodeProcess> AddServerAsync(IReadOnlyDictionary<string, string>? environment, params string[] settings)
    {
        string[] arguments = ["--raft.enabled", "yes", PortSetting, $"{FreePorts.Next()}", "--raft.secret", Secret, .. settings];
        var process = await RaftNodeProcess.StartByAsync(environment is null ? Start : ProcessRun.With(environment), arguments);
        _servers.Add((process, arguments));
        return process;
    }

    /// <summary>Makes a group of the servers, and returns when all are voting members.</summary>
    public async Task FormAsync()
    {
        await ExpectOkAsync(Servers[0], "RAFT.CLUSTER", "INIT");
        await LeaderAsync();
        foreach (var server in Servers.Skip(1))
        {
            await ExpectOkAsync(server, "RAFT.CLUSTER", "JOIN", $"{Servers[0].Endpoint.Host}:{Servers[0].Endpoint.Port}");
        }

        foreach (var server in Servers)
        {
            await Eventually.Is(async () => await InfoAsync(server, "raft_num_voting_nodes") == $"{_servers.Count}");
        }
    }

    /// <summary>The server that leads and executes commands; waits until there is one.</summary>
    /// <param name="except">A server that is not meant, though it may think that it leads.</param>
    public async Task<RaftNodeProcess> LeaderAsync(RaftNodeProcess? except = null)
    {
        RaftNodeProcess? leader = null;
        await Eventually.Is(async () =>
        {
            foreach (var server in Servers.Where(server => server.IsRunning && server != except))
            {
                var reply = await AskAsync(server, "ROLE");
                if (!reply.IsError && reply.AsArray()[0].AsString() == "master")
                {
                    leader = server;
                    return true;
                }
            }

            return false;
        });
        return leader!;
    }

    /// <summary>Starts a server again with the data that it left; kills it first if it runs.</summary>
    /// <param name="server">The server.</param>
    /// <param name="settings">Settings that take the place of those that it had.</param>
    public Task RestartAsync(RaftNodeProcess server, params string[] settings) =>
        server.RestartAsync([.. _servers.First(one => one.Process == server).Arguments, .. settings]);

    /// <summary>Starts a server again with the data that it left, at other ports for clients and members; kills it first if it runs.</summary>
    public Task MoveAsync(RaftNodeProcess server)
    {
        var arguments = _servers.First(one => one.Process == server).Arguments;
        arguments[Array.IndexOf(arguments, PortSetting) + 1] = $"{FreePorts.Next()}";
        return server.MoveAsync(arguments);
    }

    /// <summary>A line of INFO raft.</summary>
    public static async Task<string?> InfoAsync(RaftNodeProcess server, string name)
    {
        var info = await AskAsync(server, "RAFT.INFO");
        return info.AsString().Split("\r\n").FirstOrDefault(line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    /// <summary>Asks a server over a connection that is made for it.</summary>
    public static async Task<RespValue> AskAsync(RaftNodeProcess server, params string[] words)
    {
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = server.Endpoint, CommandTimeout = TimeSpan.FromSeconds(15) });
        await connection.WaitUntilConnectedAsync();
        return await connection.SendAsync(RedisCommand.Create(words[0], [.. words.Skip(1).Select(word => (RedisArgument)word)]));
    }

    /// <summary>Asks a server as <see cref="AskAsync"/> does, and returns the reply as text.</summary>
    public static async Task<string> AskTextAsync(RaftNodeProcess server, params string[] words) => (await AskAsync(server, words)).ToString();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Task.WhenAll(Servers.Select(server => server.DisposeAsync().AsTask()));

    private static async Task ExpectOkAsync(RaftNodeProcess server, params string[] words)
    {
        var reply = await AskAsync(server, words);
        if (reply.IsError)
        {
            throw new InvalidOperationException($"{string.Join(' ', words)} on {server.Endpoint}: {reply.AsString()}");
        }
    }
}
