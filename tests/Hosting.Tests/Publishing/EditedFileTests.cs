using System.Runtime.CompilerServices;
using System.Text;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests publishing over files that users have modified with an editor or a shell.</summary>
public sealed class EditedFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly RecordedLogs _logs = new();

    private string Settings => Path.Combine(_folder.Path, ".env");

    public void Dispose()
    {
        _folder.Dispose();
        _logs.Dispose();
    }

    [Theory]
    [InlineData("# mine\nA=1\n", "B=\n")]
    [InlineData("export A=1\n", "B=\n")]
    [InlineData("  export\tA = '1' # mine", "\nB=\n")]
    [InlineData("A=1\r\n", "B=\r\n")]
    [InlineData("A: 1\n  # B=2\n", "B=\n")]
    [InlineData("A\n", "B=\n")]
    [InlineData("A=\"first \\\"\nB=second\"\n", "B=\n")]
    [InlineData("B=2\nA=1", "")]
    [InlineData("", "# About A.\nA=\nB=\n")]
    public void Publishing_again_only_appends_the_missing_variables(string existing, string appended)
    {
        File.WriteAllText(Settings, existing);

        Publish();

        Assert.Equal(existing + appended, File.ReadAllText(Settings));
        Assert.Equal(PrivateFiles.FileMode, new FileInfo(Settings).UnixFileMode);
    }

    [Theory]
    [InlineData("utf-8", "utf-8")]
    [InlineData("utf-16", "utf-8")]
    [InlineData("utf-16BE", "utf-8")]
    [InlineData("latin1", "latin1")]
    public void A_linked_file_keeps_its_values_and_loses_its_byte_order_mark(string saved, string expected)
    {
        var linked = Path.Combine(_folder.Path, "secrets");
        File.WriteAllText(linked, "A=é\n", Encoding.GetEncoding(saved));
        File.CreateSymbolicLink(Settings, linked);

        Publish();

        Assert.Equal(Encoding.GetEncoding(expected).GetBytes("A=é\nB=\n"), File.ReadAllBytes(linked));
        Assert.Equal(expected != "utf-8", _logs.Entries.Any(line => line.Text.Contains("valid UTF-8", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_file_in_mixed_encodings_keeps_its_bytes()
    {
        byte[] mixed = [.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes("A=é\nB=1\n")];
        File.WriteAllBytes(Settings, mixed);

        Publish();

        Assert.Equal(mixed, File.ReadAllBytes(Settings));
        Assert.Contains(_logs.Entries, line => line.Text.Contains("valid UTF-8", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Compose", "export A=hidden\nA=\n", "A is defined more than once")]
    [InlineData("Compose", "A=hidden$1\n", "The dollar sign in A")]
    [InlineData("Compose", "A=hidden\r\nB=''\r\n", "Enter values for B.")]
    [InlineData("Kubernetes", "export A=hidden\n", "the form A=value")]
    [InlineData("Kubernetes", "A=\"hidden\"\n", "quotes or spaces around the value of A")]
    public void The_log_names_a_variable_that_the_target_would_misread_but_not_its_value(string target, string existing, string expected)
    {
        File.WriteAllText(Settings, existing);

        Publish(Enum.Parse<PublishingTargets>(target));

        Assert.Contains(_logs.Entries, line => line.Text.Contains(expected, StringComparison.Ordinal));
        Assert.DoesNotContain(_logs.Entries, line => line.Text.Contains("hidden", StringComparison.Ordinal));
    }

    [Fact]
    public void A_node_script_is_readable_by_the_container_user()
    {
        var script = Path.Combine(_folder.Path, "cache.sh");
        PrivateFiles.Write(script, "");

        Publish();

        Assert.True(new FileInfo(script).UnixFileMode.HasFlag(UnixFileMode.OtherRead));
    }

    [Fact]
    public async Task The_documented_script_fills_in_empty_secrets_and_changes_no_other_value()
    {
        await File.WriteAllTextAsync(Settings, "export A_PASSWORD=\r\nB_SECRET=\"\" \nC_PASSWORD=kept_SECRET=\n# D_SECRET=\nE=\n");
        var script = (await File.ReadAllTextAsync(GetDocPath())).Split("```")
            .Single(block => block.Contains("openssl rand", StringComparison.Ordinal));

        await Tool.RunAsync("sh", ["-c", script["sh".Length..]], _folder.Path);

        Assert.Matches(
            "^export A_PASSWORD=[0-9a-f]{32}\nB_SECRET=[0-9a-f]{32}\nC_PASSWORD=kept_SECRET=\n# D_SECRET=\nE=\n$",
            await File.ReadAllTextAsync(Settings));
    }

    private static string GetDocPath([CallerFilePath] string file = "") =>
        Path.GetFullPath($"{file}/../../../../docs/reference/deployment.md");

    private void Publish(PublishingTargets target = PublishingTargets.Compose) => OutputDirectory.Write(
        _folder.Path,
        new Dictionary<string, string>(StringComparer.Ordinal) { [".env"] = "# A remark.\n\n# About A.\nA=\nB=\n", ["cache.sh"] = "" },
        new PublicationLog(_logs.CreateLogger("publishing"), target));
}
