using System.Diagnostics;
using Resilience.Bench.App;
using TestServers;

namespace Resilience.Bench.Harness;

/// <summary>Two app instances with the same setup, and their own servers and database.</summary>
internal sealed class Deployment(Setup setup, bool isVerbose) : IAsyncDisposable
{
    public const int Instances = 2;

    /// <summary>The time limit for starting or warming up, with a generous margin for busy machines.</summary>
    public static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    /// <summary>The time limit for a request, which exceeds several consecutive client timeouts.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = RequestTimeout };
    private readonly TemporaryDirectory _database = new();
    private long _lastId;

    public Setup Setup => setup;

    public Servers Servers { get; } = new();

    public List<(Process Process, int Port)> Apps { get; } = [];

    /// <summary>Gets the clock of the current trial.</summary>
    public Stopwatch Clock { get; } = new();

    /// <summary>Warms up a deployment for each setup, measures them all at the same time, and prints a row for each.</summary>
    public static async Task CompareAsync(Settings settings, Layout layout, Func<Deployment, Task<object[]>> measure)
    {
        var deployments = settings.Setups.Select(one => new Deployment(one, settings.IsVerbose)).ToList();
        try
        {
            await Task.WhenAll(deployments.Select(one => one.StartAsync(layout)));
            await Task.WhenAll(deployments.Select(Trial.WarmUpAsync));
            Array.ForEach(await Task.WhenAll(deployments.Select(measure)), Table.Row);
        }
        finally
        {
            await Task.WhenAll(deployments.Select(one => one.DisposeAsync().AsTask()));
        }
    }

    public async Task StartAsync(Layout layout, int minThreads = 0)
    {
        var environment = new Dictionary<string, string>
        {
            ["ConnectionStrings__cache"] = await Servers.StartAsync(layout),
            ["SSL_CERT_FILE"] = Servers.Certificates.AuthorityFile,
        };
        foreach (var instance in Enumerable.Range(0, Instances))
        {
            var port = FreePorts.Next();
            string[] arguments =
            [
                typeof(Deployment).Assembly.Location, "app", $"--urls=http://127.0.0.1:{port}", $"--setup={setup}",
                $"--database={_database.Path}", $"--threads={minThreads}",
            ];
            Apps.Add((await ProcessStarter.StartAsync("dotnet", line => Log(instance, line), arguments, environment), port));
            await Eventually.Is(async () => await ReadCounterAsync(Counters.CpuMicroseconds, instance) > 0, StartTimeout);
        }
    }

    public long NextId() => Interlocked.Increment(ref _lastId);

    public async Task<Response> GetAsync(int instance, string path)
    {
        var (id, sent, isOk) = (NextId(), Clock.Elapsed.TotalSeconds, false);
        string body;
        try
        {
            // The host is part of the output cache's key, so both instances must see the same one.
            using var request = new HttpRequestMessage(HttpMethod.Get, Url(instance, path)) { Headers = { Host = "localhost" } };
            request.Headers.Add(CacheEndpoints.RequestHeader, $"{id}");
            using var response = await _http.SendAsync(request);
            (isOk, body) = (response.IsSuccessStatusCode, (await response.Content.ReadAsStringAsync()).TrimEnd('.'));
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException)
        {
            body = exception.Message;
        }

        var result = new Response(id, instance, path, sent, Clock.Elapsed.TotalSeconds, isOk, body);
        if (!result.IsFast)
        {
            Log(instance, $"{path}, sent at {sent:F2}, {(isOk ? "was slow" : $"failed: {body}")}");
        }

        return result;
    }

    public async Task<long> ReadCounterAsync(string name, int instance) =>
        (await _http.GetFromJsonAsync<Dictionary<string, long>>(Url(instance, $"counters?collect={name == Counters.HeapBytes}")))!
        .GetValueOrDefault(name);

    public async Task<long> SumCounterAsync(string name) =>
        (await Task.WhenAll(Apps.Select((_, instance) => ReadCounterAsync(name, instance)))).Sum();

    public void Log(int instance, string message)
    {
        if (isVerbose && message.Length > 0)
        {
            Console.Error.WriteLine($"{Clock.Elapsed.TotalSeconds:F2} {setup} {instance}: {message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (process, _) in Apps)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        await Servers.DisposeAsync();
        _http.Dispose();
        _database.Dispose();
    }

    private Uri Url(int instance, string path) => new($"http://127.0.0.1:{Apps[instance].Port}/{path}");
}
