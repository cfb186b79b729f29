using RedisTopologies.Hosting.Dashboard.LivePage;

namespace Hosting.Tests.Dashboard.LivePage;

/// <summary>A fixture that shares an application with a live page among the tests in a class.</summary>
public sealed class SharedLivePage : IAsyncLifetime
{
    internal TestApplication Application { get; private set; } = null!;

    internal LivePageClient Page { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration[LivePageSettings.EnabledKey] = "true";
            builder.AddRedisReplication("broken").WithRuntime(RedisRuntime.Process).WithExecutable("no-such-server");
            return builder.AddRedisReplication("cache", replicas: 1).WithFaultInjection().WithRepl()
                .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true));
        });
        Page = await LivePageClient.CreateAsync(Application);
    }

    public async Task DisposeAsync()
    {
        Page.Dispose();
        await Application.DisposeAsync();
    }
}
