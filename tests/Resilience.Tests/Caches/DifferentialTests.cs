namespace Resilience.Tests.Caches;

/// <summary>Runs the same random steps with and without the package, and compares every outcome.</summary>
public sealed class DifferentialTests
{
    private const int Steps = 150;

    private static readonly string[] Keys = ["otp:1", "revoked-jti:2", "cart:3", "0b5c3bd8-5f3c-4a4e-9c57-0d2f6e1b7a10"];
    private static readonly string[] Tags = ["customer:1", "sessions"];

    /// <summary>Checks the app without options, and with a declaration of other keys that are in use at the same time.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public Task Undeclared_keys_behave_as_they_do_without_the_package(bool declaresOthers) =>
        Task.WhenAll(Enumerable.Range(1, 3).Select(seed => Task.Run(() => RunAsync(seed + (declaresOthers ? 100 : 0), declaresOthers))));

    private static async Task RunAsync(int seed, bool declaresOthers)
    {
        await using var plain = await TwoInstances.StartAsync(configure: null);
        await using var guarded = await TwoInstances.StartAsync(options =>
        {
            options.CacheTimeout = TwoInstances.Latency / 4;
            (options.MaxPendingInvalidations, options.DeferInvalidations) = (2, seed % 2 == 0);
            if (declaresOthers)
            {
                options.CacheKeyPrefixes.Add("item:");
            }
        });
        var (random, history) = (new Random(seed), new List<string>());
        for (var number = 0; number < Steps; number++)
        {
            var (name, step) = ChooseStep(random, $"value {number}");
            await CompareAsync(name, step);
        }

        // Look for lost entries with a healthy Redis, and without the instances' memory.
        await CompareAsync("recover", app => app.InjectAsync(Fault.None));
        await CompareAsync("restart", app => app.RestartAsync(instance: 0));
        foreach (var key in Keys)
        {
            await CompareAsync($"find {key}", app => app.FindAsync(instance: 0, key, GetTags(key)));
            await CompareAsync($"get {key}", app => app.GetAsync(instance: 0, key));
        }

        async Task CompareAsync(string name, Func<TwoInstances, Task<string?>> step)
        {
            var outcomes = await Task.WhenAll(step(plain), step(guarded));
            await Task.WhenAll(plain.WaitForTagsAsync(), guarded.WaitForTagsAsync());
            history.Add($"{name}: {outcomes[0] ?? "nothing"}");
            Assert.True(
                outcomes[0] == outcomes[1], $"Seed {seed}\n{string.Join('\n', history)}, but {outcomes[1] ?? "nothing"} with the package");
        }
    }

    private static string[] GetTags(string key) => Tags[..(Array.IndexOf(Keys, key) % (Tags.Length + 1))];

    private static (string Name, Func<TwoInstances, Task<string?>> Step) ChooseStep(Random random, string value)
    {
        var (instance, key, fault) = (random.Next(2), Keys[random.Next(Keys.Length)], (Fault)random.Next(Enum.GetValues<Fault>().Length));
        var tag = Tags[random.Next(Tags.Length)];
        return random.Next(20) switch
        {
            0 or 1 => ($"fault {fault}", app => app.InjectAsync(fault)),
            2 => ($"{instance}: restart", app => app.RestartAsync(instance)),
            3 or 4 or 5 => ($"{instance}: find {key}", app => app.FindAsync(instance, key, GetTags(key))),
            6 or 7 or 8 => ($"{instance}: load {key}, {value}", app => app.LoadAsync(instance, key, value, GetTags(key))),
            9 or 10 or 11 => ($"{instance}: update {key}, {value}", app => app.UpdateAsync(instance, key, value, GetTags(key))),
            12 => ($"{instance}: remove {key} and {Keys[0]}", app => app.RemoveAsync(instance, [key, Keys[0]])),
            13 => ($"{instance}: remove tag {tag}", app => app.RemoveTagAsync(instance, tag)),
            14 or 15 => ($"{instance}: get {key}", app => app.GetAsync(instance, key)),
            16 => ($"{instance}: set {key}, {value}", app => app.SetAsync(instance, key, value)),
            17 => ($"{instance}: delete {key}", app => app.DeleteAsync(instance, key)),
            _ => ($"{instance}: use other keys", app => app.UseOtherKeysAsync(instance, value)),
        };
    }
}
