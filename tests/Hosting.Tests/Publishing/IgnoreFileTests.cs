namespace Hosting.Tests.Publishing;

/// <summary>Tests the .gitignore file that keeps published secrets out of Git.</summary>
public sealed class IgnoreFileTests
{
    [Theory]
    [InlineData("compose", null, "*.env\n*.env.*\n.filled\n")]
    [InlineData("kubernetes", "# Größe\r\nmine", "# Größe\r\nmine\n*.env\n*.env.*\n.filled\n")]
    [InlineData("kubernetes", "*.env\r\n!shared.env\r\n.filled\r\n", "*.env\r\n!shared.env\r\n.filled\r\n*.env.*\n")]
    public async Task Publishing_adds_only_the_missing_patterns(string target, string? existing, string expected)
    {
        using var application = new PublishedApp();
        var path = Path.Combine(Directory.CreateDirectory(application.GetPath(target)).FullName, ".gitignore");
        if (existing is not null)
        {
            await File.WriteAllTextAsync(path, existing);
        }

        await application.PublishAsync(target, builder => builder.AddRedisServer("cache"));
        await application.PublishAsync(target, builder => builder.AddRedisServer("cache"));

        Assert.Equal(expected, await File.ReadAllTextAsync(path));
    }
}
