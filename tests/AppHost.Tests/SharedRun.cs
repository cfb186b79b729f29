namespace AppHost.Tests;

/// <summary>A fixture that shares one running application and one browser among the tests that don't need their own.</summary>
public sealed class SharedRun : IAsyncLifetime
{
    public AppHostProcess AppHost { get; private set; } = null!;

    public Browser Browser { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        AppHost = await AppHostProcess.StartAsync(
            "--RaftNode=true", "--Topologies:Defaults:Runtime=Process", $"--Topologies:Defaults:Password={Password}");
        Browser = await Browser.StartAsync();
    }

    /// <summary>Gets the password for all topologies. It is fixed so that tests can pass it to non-.NET clients.</summary>
    public static string Password => "a-password-for-tests";

    public async Task DisposeAsync()
    {
        await Browser.DisposeAsync();
        await AppHost.DisposeAsync();
    }
}

/// <summary>Defines the collection of tests that share one running application. These tests run sequentially.</summary>
[CollectionDefinition(Name)]
public sealed class SharedRunDefinition : ICollectionFixture<SharedRun>
{
    public const string Name = "one run of the product";
}
