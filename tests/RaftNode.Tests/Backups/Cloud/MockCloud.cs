using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using TestServers;

namespace RaftNode.Tests.Backups.Cloud;

/// <summary>
/// Hosts mock object stores and identity services on loopback, and starts RaftNode processes that can reach only these mocks.
/// </summary>
/// <remarks>
/// The SDKs read environment variables, so these tests never run them in the test process. Each child process inherits no variables and has
/// an empty home directory. It uses this mock for every metadata and token endpoint, and as its proxy for all other hosts.
/// </remarks>
internal sealed class MockCloud : IAsyncDisposable
{
    /// <summary>A host name for the store, which resolves only through the mock's proxy.</summary>
    public const string StoreHost = "store.invalid";

    private readonly (int Http, int Https) _ports = (FreePorts.Next(), FreePorts.Next());
    private readonly TemporaryDirectory _home = new();
    private readonly ConcurrentQueue<string> _strayRequests = new();
    private readonly WebApplication _server;

    private MockCloud()
    {
        Variables = new Dictionary<string, string>
        {
            ["HOME"] = _home.Path,
            ["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = Http,
            ["AWS_ENDPOINT_URL"] = Http,
            ["AZURE_POD_IDENTITY_AUTHORITY_HOST"] = Http,
            ["AZURE_AUTHORITY_HOST"] = Https,
            ["AZURE_TOKEN_CREDENTIALS"] = "prod",
            ["http_proxy"] = Http,
            ["https_proxy"] = Http,
            ["no_proxy"] = "127.0.0.1",
        };
        foreach (var name in new[] { "PATH", "DOTNET_ROOT" })
        {
            Variables[name] = Environment.GetEnvironmentVariable(name) ?? "";
        }

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            var certificate = X509Certificate2.CreateFromPemFile(Certificates.ServerFile, Certificates.ServerKeyFile);
            kestrel.Listen(IPAddress.Loopback, _ports.Http);
            kestrel.Listen(IPAddress.Loopback, _ports.Https, listener => listener.UseHttps(certificate));
        });
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    public Certificates Certificates { get; } = new();

    public MockStore Store { get; } = new();

    public MockIdentity Identity { get; } = new();

    /// <summary>Gets the complete set of environment variables for the child processes.</summary>
    public Dictionary<string, string> Variables { get; }

    public string Http => $"http://127.0.0.1:{_ports.Http}";

    public string Https => $"https://127.0.0.1:{_ports.Https}";

    public static async Task<MockCloud> StartAsync()
    {
        var cloud = new MockCloud();
        await cloud._server.StartAsync();
        return cloud;
    }

    /// <summary>Sets environment variables, each given as <c>NAME=value</c>.</summary>
    public void Set(params string[] assignments)
    {
        foreach (var pair in assignments.Select(assignment => assignment.Split('=', 2)))
        {
            Variables[pair[0]] = pair[1];
        }
    }

    /// <summary>Sets static access keys for both S3 and Azure Blob Storage.</summary>
    public void SetKeys() => Set(
        "AWS_ACCESS_KEY_ID=fixed",
        "AWS_SECRET_ACCESS_KEY=hunter2",
        $"AZURE_STORAGE_CONNECTION_STRING=AccountName=account;AccountKey=hunter2A;BlobEndpoint={Http}/account");

    /// <summary>Writes a file in the home directory, and returns its path.</summary>
    public string WriteFile(string name, string content)
    {
        var path = Path.Combine(_home.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        return path;
    }

    /// <summary>Starts a single-node Raft group that backs up to the mock store.</summary>
    public async Task<RaftNodeProcess> StartLeaderAsync(string scheme, params string[] settings)
    {
        // A null value removes an inherited variable.
        var environment = Environment.GetEnvironmentVariables().Keys.Cast<string>().Union(Variables.Keys)
            .ToDictionary(name => name, name => Variables.GetValueOrDefault(name)!);
        var server = await RaftNodeProcess.StartAsync(environment, [
            "--raft.enabled", "yes", "--raft.port", $"{FreePorts.Next()}", "--busy-wait-microseconds", "0",
            "--raft.backup", $"{scheme}://backups/shop", "--raft.backup-interval", "1h", .. settings]);
        await RaftGroupServers.SendAsync(server, "RAFT.CLUSTER", "INIT");
        await Eventually.Is(async () => !(await RaftGroupServers.SendAsync(server, "SET", "key", "value")).IsError);
        return server;
    }

    /// <summary>
    /// Runs <c>--restore</c> and returns its output or error message. Set <c>RAFTNODE_PROGRAM</c> to run a published build instead.
    /// </summary>
    public async Task<string> RestoreAsync(string scheme, params string[] arguments)
    {
        string[] program = Environment.GetEnvironmentVariable("RAFTNODE_PROGRAM") is { } published
            ? [published]
            : ["dotnet", Path.Combine(AppContext.BaseDirectory, "RaftNode.dll")];
        using var folder = new TemporaryDirectory();
        try
        {
            return await Tool.RunAsync("env", [
                "-i", .. Variables.Select(variable => $"{variable.Key}={variable.Value}"),
                .. program, "--restore", $"{scheme}://backups/shop", "--dir", folder.Path, .. arguments]);
        }
        catch (InvalidOperationException failure)
        {
            return failure.Message;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Certificates.Dispose();
        _home.Dispose();
        Assert.Empty(_strayRequests);
    }

    private async Task ServeAsync(HttpContext call)
    {
        if (call.Request.Host.Host is not ("127.0.0.1" or StoreHost or $"backups.{StoreHost}"))
        {
            _strayRequests.Enqueue($"{call.Request.Method} {call.Request.Host}{call.Request.Path}");
            call.Response.StatusCode = StatusCodes.Status403Forbidden;
        }
        else if (!await Identity.TryServeAsync(call))
        {
            await Store.ServeAsync(call);
        }
    }
}
