using System.Diagnostics;
using RedisLib;
using TestServers;

namespace Failover;

/// <summary>Runs the API service as a separate process, configured for one topology.</summary>
internal sealed class ApiProcess : IAsyncDisposable
{
    private readonly Process _process;

    private ApiProcess(Process process, HttpClient http)
    {
        _process = process;
        Http = http;
    }

    public HttpClient Http { get; }

    /// <summary>Starts the API service and waits until it is healthy.</summary>
    public static async Task<ApiProcess> StartAsync(RedisMode mode, Client client, string connectionString)
    {
        var address = $"http://127.0.0.1:{FreePorts.Next()}";
        var start = new ProcessStartInfo("dotnet", [Find(), "--urls", address, "--Logging:LogLevel:Default=Critical"])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        start.Environment["Access__Local"] = "true";
        start.Environment["Redis__Mode"] = mode.ToString();
        start.Environment["Redis__Client"] = client.ToString();
        start.Environment[$"ConnectionStrings__{ModeNames.Of(mode)}"] = connectionString;
        var process = Process.Start(start) ?? throw new InvalidOperationException("dotnet did not start.");
        process.BeginOutputReadLine();

        // Use a timeout longer than any of the API's own timeouts, so that reaching it indicates a bug.
        var api = new ApiProcess(process, new HttpClient { BaseAddress = new Uri(address), Timeout = TimeSpan.FromSeconds(10) });
        await Eventually.Is(async () => (await api.Http.GetAsync("health")).IsSuccessStatusCode, TimeSpan.FromSeconds(30));
        return api;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>Returns the path of the API service's assembly, built in the same configuration as this benchmark.</summary>
    private static string Find()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var configuration = output.Parent!.Name;
        var root = output;
        while (!File.Exists(Path.Combine(root.FullName, "aspire.sln")))
        {
            root = root.Parent ?? throw new InvalidOperationException("Could not find aspire.sln in any parent directory.");
        }

        return Path.Combine(root.FullName, "ApiService", "bin", configuration, output.Name, "ApiService.dll");
    }
}
