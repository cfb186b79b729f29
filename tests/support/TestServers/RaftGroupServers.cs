using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;

namespace TestServers;

/// <summary>Manages a set of RaftNode servers that form, or will form, a Raft group. The servers exit with the test process.</summary>
public sealed class RaftGroupServers : IAsyncDisposable
{
    /// <summary>The shared secret that the nodes use to authenticate to each other.</summary>
    public const string Secret = "0123456789abcdef";

    private const string PasswordSetting = "--requirepass";
    private const string PortSetting = "--raft.port";

    private readonly List<(RaftNodeProcess Process, string[] Arguments)> _servers = [];

    /// <summary>
    /// Gets the delegate that starts servers without custom environment variables. By default, each server runs as a separate process.
    /// </summary>
    public StartServer Start { get; init; } = ProcessRun.With(environment: null);

    /// <summary>Gets the servers in the order they were added.</summary>
    public IReadOnlyList<RaftNodeProcess> Servers => [.. _servers.Select(server => server.Process)];

    /// <summary>Gets the password shared by all servers, or <see langword="null"/> if there is none.</summary>
    public string? Password => _servers is [(_, var arguments), ..] && Array.IndexOf(arguments, PasswordSetting) is >= 0 and var index
        ? arguments[index + 1]
        : null;

    /// <summary>Gets the specification that a topology administrator needs to form the Raft group.</summary>
    public TopologySpecification Specification => new()
    {
        Mode = RedisMode.Raft,
        DataNodes = [.. Servers.Select(server => new TopologyNode(server.Endpoint))],
        Password = Password,
    };

    /// <summary>Starts servers without joining them into a Raft group.</summary>
    public static Task<RaftGroupServers> StartAsync(int count, params string[] settings) =>
        StartWithAsync(ProcessRun.With(environment: null), count, settings);

    /// <inheritdoc cref="StartAsync"/>
    public static async Task<RaftGroupServers> StartWithAsync(StartServer start, int count, params string[] settings)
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

    /// <summary>Starts servers and forms a Raft group. The first server bootstraps the group and the others join it.</summary>
    public static Task<RaftGroupServers> FormAsync(int count = 3, params string[] settings) =>
        FormWithAsync(ProcessRun.With(environment: null), count, settings);

    /// <inheritdoc cref="FormAsync(int, string[])"/>
    public static async Task<RaftGroupServers> FormWithAsync(StartServer start, int count, params string[] settings)
    {
        var group = await StartWithAsync(start, count, settings);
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

    /// <summary>Starts an additional server without joining it to the Raft group.</summary>
    public Task<RaftNodeProcess> AddServerAsync(params string[] settings) => AddServerAsync(environment: null, settings);

    /// <inheritdoc cref="AddServerAsync(string[])"/>
    /// <param name="environment">Additional environment variables for the server.</param>
    /// <param name="settings">Additional command-line settings.</param>
    public async Task<RaftNodeProcess> AddServerAsync(IReadOnlyDictionary<string, string>? environment, params string[] settings)
    {
        string[] arguments = ["--raft.enabled", "yes", PortSetting, $"{FreePorts.Next()}", "--raft.secret", Secret, .. settings];
        var process = await RaftNodeProcess.StartWithAsync(environment is null ? Start : ProcessRun.With(environment), arguments);
        _servers.Add((process, arguments));
        return process;
    }

    /// <summary>Forms a Raft group from the servers and waits until all of them are voters.</summary>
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

    /// <summary>Waits until a leader is serving commands and returns it.</summary>
    /// <param name="except">A server to ignore, even if it still considers itself the leader.</param>
    public async Task<RaftNodeProcess> LeaderAsync(RaftNodeProcess? except = null)
    {
        RaftNodeProcess? leader = null;
        await Eventually.Is(async () =>
        {
            foreach (var server in Servers.Where(server => server.IsRunning && server != except))
            {
                var reply = await SendAsync(server, "ROLE");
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

    /// <summary>Restarts a server with its existing data, killing it first if it is running.</summary>
    /// <param name="server">The server to restart.</param>
    /// <param name="settings">Settings that override the server's original settings.</param>
    public Task RestartAsync(RaftNodeProcess server, params string[] settings) =>
        server.RestartAsync([.. _servers.First(one => one.Process == server).Arguments, .. settings]);

    /// <summary>Restarts a server with its existing data on new client and Raft ports, killing it first if it is running.</summary>
    public Task MoveAsync(RaftNodeProcess server)
    {
        var arguments = _servers.First(one => one.Process == server).Arguments;
        arguments[Array.IndexOf(arguments, PortSetting) + 1] = $"{FreePorts.Next()}";
        return server.MoveAsync(arguments);
    }

    /// <summary>Returns the value of a field in the server's <c>RAFT.INFO</c> output.</summary>
    public static async Task<string?> InfoAsync(RaftNodeProcess server, string name)
    {
        var info = await SendAsync(server, "RAFT.INFO");
        return info.AsString().Split("\r\n")
            .FirstOrDefault(line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..];
    }

    /// <summary>Sends a command to a server on a new connection and returns the reply.</summary>
    public static async Task<RespValue> SendAsync(RaftNodeProcess server, params string[] words)
    {
        await using var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = server.Endpoint, CommandTimeout = TimeSpan.FromSeconds(15) });
        await connection.WaitUntilConnectedAsync();
        return await connection.SendAsync(RedisCommand.Create(words[0], [.. words.Skip(1).Select(word => (RedisArgument)word)]));
    }

    /// <summary>Calls <see cref="SendAsync"/> and returns the reply as text.</summary>
    public static async Task<string> SendForTextAsync(RaftNodeProcess server, params string[] words) =>
        (await SendAsync(server, words)).ToString();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Task.WhenAll(Servers.Select(server => server.DisposeAsync().AsTask()));

    private static async Task ExpectOkAsync(RaftNodeProcess server, params string[] words)
    {
        var reply = await SendAsync(server, words);
        if (reply.IsError)
        {
            throw new InvalidOperationException($"{string.Join(' ', words)} on {server.Endpoint}: {reply.AsString()}");
        }
    }
}
