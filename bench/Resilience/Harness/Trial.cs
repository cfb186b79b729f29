using System.Collections.Concurrent;
using Resilience.Bench.App;
using TestServers;

namespace Resilience.Bench.Harness;

/// <summary>Sends open-loop load to a deployment: each request starts on schedule, even if earlier ones haven't completed.</summary>
internal sealed class Trial
{
    public static readonly string[] Caches = ["output", "aside", "hybrid"];

    /// <summary>The number of keys that are updated. Each is checked on one instance, because a read can repair it for the other.</summary>
    public const int UpdatedKeys = 60;

    private const int HotKeys = 3;
    private const int MixesPerSecond = 4;
    private const double WarmUpSeconds = 3;

    /// <summary>The requests, where {0} is a hot key and {1} is a new one. Their number is odd, so each reaches both instances.</summary>
    private static readonly string[] Mix =
    [
        "output/hot{0}", "aside/{1}", "incr/{1}", "hybrid/hot{0}", "message/{1}", "health",
        "output/{1}", "incr/{1}", "aside/hot{0}", "message/{1}", "hybrid/{1}",
    ];

    private readonly Deployment _deployment;
    private readonly ConcurrentQueue<double> _lags = new();

    public Trial(Deployment deployment) => (_deployment = deployment).Clock.Restart();

    /// <summary>Gets the longest time by which a request started late, in seconds.</summary>
    public double Lag => _lags.Max();

    /// <summary>Runs every code path, and waits until both instances have cached the keys that a trial updates.</summary>
    public static async Task WarmUpAsync(Deployment deployment)
    {
        await Task.WhenAll(Caches.Select(cache => deployment.GetAsync(0, $"update/{cache}/unused")));
        await Eventually.Is(IsWarmAsync, Deployment.StartTimeout);

        async Task<bool> IsWarmAsync()
        {
            var trial = new Trial(deployment);
            var load = trial.SendMixAsync(WarmUpSeconds);
            var reads = await trial.SendAsync(0, WarmUpSeconds, UpdatedKeys * Deployment.Instances, i => (i / UpdatedKeys, UpdatedPath(i)));
            return (await load).All(one => one.IsFast || one.Endpoint == "health") && reads.All(one => one.IsHit && one.IsOld);
        }
    }

    public Task<Response[]> SendMixAsync(double seconds) => SendAsync(0, seconds, (int)(seconds * MixesPerSecond * Mix.Length), i =>
        (i % Deployment.Instances, string.Format(Mix[i % Mix.Length], i / Mix.Length % HotKeys, _deployment.NextId())));

    /// <summary>Updates and invalidates keys through the first instance.</summary>
    public Task<Response[]> UpdateAsync(double seconds, int count = UpdatedKeys) =>
        SendAsync(0, seconds, count, i => (0, $"update/{UpdatedPath(i)}"));

    /// <summary>Reads the even (0) or odd (1) half of the updated keys.</summary>
    public Task<Response[]> CheckAsync(int half, double start, double seconds) =>
        SendAsync(start, seconds, UpdatedKeys / 2, i => (i % Deployment.Instances, UpdatedPath((2 * i) + half)));

    /// <summary>Spreads requests evenly over a period, and returns their responses in the order that they were sent.</summary>
    public async Task<Response[]> SendAsync(double start, double seconds, int count, Func<int, (int Instance, string Path)> request)
    {
        List<Task<Response>> responses = [];
        for (var i = 0; i < count; i++)
        {
            var due = start + ((i + 0.5) * seconds / count);
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, due - _deployment.Clock.Elapsed.TotalSeconds)));
            _lags.Enqueue(_deployment.Clock.Elapsed.TotalSeconds - due);
            var (instance, path) = request(i);
            responses.Add(_deployment.GetAsync(instance, path));
        }

        return await Task.WhenAll(responses);
    }

    private static string UpdatedPath(int index) =>
        $"{Caches[index % Caches.Length]}/{CacheEndpoints.UpdatedKeyPrefix}{index % UpdatedKeys}";
}
