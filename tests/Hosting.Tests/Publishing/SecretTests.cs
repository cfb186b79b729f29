namespace Hosting.Tests.Publishing;

/// <summary>Verifies that secrets appear only in the published files that users fill in.</summary>
public sealed class SecretTests
{
    [Fact]
    public async Task Kubernetes_nodes_reference_only_the_secret_of_their_own_topology()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("kubernetes", PublishedApp.AddAll);

        Assert.Contains("WATCHED_PASSWORD=", files["kubernetes/watched.env"], StringComparison.Ordinal);
        var names = files["kubernetes/watched.yaml"].Split('\n').Where(line => line.Contains("-secrets", StringComparison.Ordinal))
            .Select(line => line.Trim()).Distinct(StringComparer.Ordinal);
        Assert.Equal(["name: watched-secrets"], names);
    }

    [Fact]
    public async Task A_password_shared_by_topologies_is_entered_only_once()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("kubernetes", builder =>
        {
            builder.Configuration["Parameters:shared"] = "given";
            var shared = builder.AddParameter("shared", secret: true);
            builder.AddRedisServer("first").WithPassword(shared);
            builder.AddRedisServer("second").WithPassword(shared);
        });

        Assert.Single(files, file => file.Value.Contains("\nSHARED=", StringComparison.Ordinal));
        Assert.Contains("name: first-secrets", files["kubernetes/second.yaml"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apps_never_get_a_node_secret()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("kubernetes", PublishedApp.AddAll);

        Assert.Contains("key: SINGLE_NODE_SECRET", files["kubernetes/single.yaml"], StringComparison.Ordinal);
        Assert.DoesNotContain("_SECRET", files["kubernetes/api.yaml"], StringComparison.Ordinal);
    }
}
