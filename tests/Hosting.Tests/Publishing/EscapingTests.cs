using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TestServers;
using YamlDotNet.RepresentationModel;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Publishes unusual strings, generated from a fixed seed, and verifies that each deployment target's tools read them back unchanged.
/// </summary>
public sealed class EscapingTests : IDisposable
{
    private const int Seed = 20_261;
    private const int RandomTexts = 300;

    private static readonly string[] Fragments =
    [
        "80412e7", "0o17", "017", "0x1F", "0b1", "1_000", "22:22", "1.10", ".5", ".inf", ".NaN", "+1", "2001-01-01", "2001-01-01T00:00:00Z",
        "y", "No", "ON", "true", "Null", "~", "<<", "=", "---", "...", "- ", "? ", ": ", " #", "#", "&a", "*a", "!", "|", ">", "%", "@",
        ",", "[", "]", "{", "}", "{0}", "'", "'''", "\"", "`", "\\", "\\n", "$", "$$", "${A}", "$(A)", "$A", "//", "/*", "a", "e",
        "export ",
        "", " ", "\t", "\n", "\r", "\r\n", "\u0001", "\u001b", "\u00a0", "\u2028", "é", "日本", "😀",
    ];

    private static readonly string[] Texts = [.. Fragments, .. CombineFragments()];

    private readonly PublishedApp _application = new();

    public void Dispose() => _application.Dispose();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Docker_compose_reads_variables_and_arguments_as_they_were_written()
    {
        await _application.PublishAsync("compose", builder => AddTexts(builder, hasParameter: true));

        var service = await ReadComposeAsync();

        Assert.Equal(Texts, Texts.Select((_, index) => Unescape(service["environment"][$"V{index}"].ToString())));
        Assert.Equal(
            Texts.Select(text => $"{text}x{text}"), ((YamlSequenceNode)service["command"]).Select(one => Unescape(one.ToString())));
        Assert.Equal("/my app/$run", Unescape(service["entrypoint"][0].ToString()));
    }

    [Fact]
    public async Task Kubectl_reads_variables_and_arguments_as_they_were_written()
    {
        await _application.PublishAsync("kubernetes", builder => AddTexts(builder, hasParameter: true));
        var folder = _application.GetPath("kubernetes");
        await File.WriteAllTextAsync(Path.Combine(folder, "kustomization.yaml"), "resources: [odd.yaml]");

        var built = await TargetTools.KubectlAsync(folder, "kustomize .");
        var deployment =
            JsonNode.Parse(await TargetTools.KubectlAsync(folder, "label --local --filename - --output json read=yes", built))!;

        var container = deployment["spec"]!["template"]!["spec"]!["containers"]![0]!;
        Assert.Equal(Texts, container["env"]!.AsArray().Skip(1).Select(variable => Unescape((string)variable!["value"]!)));
        Assert.Equal(Texts.Select(text => $"{text}x{text}"), container["args"]!.AsArray().Select(argument => Unescape((string)argument!)));
        Assert.Equal("/my app/$run", Unescape((string)container["command"]![0]!));
    }

    [Fact]
    public async Task Bicep_and_the_manifest_have_variables_and_arguments_as_they_were_written()
    {
        var files = await _application.PublishAsync("manifest", builder => AddTexts(builder, hasParameter: false));

        var template = JsonNode.Parse(await Tool.RunAsync(TargetTools.Bicep, ["build", "--stdout", _application.GetPath("odd.bicep")]))!;

        // In an ARM template, a string enclosed in brackets is an expression unless the opening bracket is doubled.
        static string Literal(JsonNode? node) => (string)node! is ['[', '[', .., ']'] text ? text[1..] : (string)node!;
        var container = template["resources"]![0]!["properties"]!["template"]!["containers"]![0]!;
        Assert.Equal(Texts, container["env"]!.AsArray().Take(Texts.Length).Select(variable => Literal(variable!["value"])));
        Assert.Equal(Texts.Select(text => text + text), container["args"]!.AsArray().Select(Literal));
        Assert.Equal(Texts, JsonNode.Parse(files["aspire-manifest.json"])!["resources"]!["odd"]!["env"]!.AsObject()
            .Select(one => (string)one.Value!));
    }

    [Fact]
    public async Task Docker_Compose_and_a_shell_read_each_default_unchanged_unless_it_is_logged_as_omitted()
    {
        var published = await PublishDefaultsAsync("compose");
        var file = _application.GetPath("compose/.env");
        await File.AppendAllLinesAsync(file, Enumerable.Range(0, Texts.Length).Except(published).Select(index => $"P{index}=filled"));

        var variables = (await ReadComposeAsync())["environment"];
        var printed = await Tool.RunAsync(
            "sh", [], input: $". '{file}'\n{string.Concat(published.Select(index => $"printf '%s\\n' \"$P{index}\"\n"))}");

        Assert.All(published, index => Assert.Equal(Texts[index], Unescape(variables[$"V{index}"].ToString())));
        Assert.Equal(published.Select(index => Texts[index]), printed.Split('\n')[..^1]);
        Assert.DoesNotContain("Warning: .env", _application.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kubectl_reads_each_default_unchanged_unless_it_is_logged_as_omitted()
    {
        var published = await PublishDefaultsAsync("kubernetes");

        var data = JsonNode.Parse(await TargetTools.KubectlAsync(
            _application.GetPath("kubernetes"),
            "create secret generic odd --from-env-file testhost.env --dry-run=client --output json"))!["data"]!;

        Assert.All(
            published, index => Assert.Equal(Texts[index], Encoding.UTF8.GetString(Convert.FromBase64String((string)data[$"P{index}"]!))));
    }

    private static IEnumerable<string> CombineFragments()
    {
        var random = new Random(Seed);
        return Enumerable.Range(0, RandomTexts).Select(_ => string.Concat(random.GetItems(Fragments, random.Next(2, 6))));
    }

    /// <summary>Expands a string the way the kubelet does. This also unescapes the doubled dollar signs in Docker Compose output.</summary>
    private static string Unescape(string text) => Regex.Replace(
        text, @"\$\$|\$\(\w+\)", match => match.Value == "$$" ? "$" : "x", RegexOptions.None, TimeSpan.FromSeconds(5));

    private static IResourceBuilder<ContainerResource> AddApp(IDistributedApplicationBuilder builder)
    {
        builder.AddRedisServer("cache").WithPassword(null).PublishAsContainer();
        return builder.AddContainer("odd", "odd").WithEntrypoint("/my app/$run");
    }

    /// <summary>
    /// Adds each test string as an environment variable and as an argument. The argument contains the string twice, optionally with a
    /// parameter in between.
    /// </summary>
    private static void AddTexts(IDistributedApplicationBuilder builder, bool hasParameter)
    {
        var app = AddApp(builder);
        object middle = hasParameter
            ? builder.AddParameter("middle", "x", publishValueAsDefault: true).Resource
            : ReferenceExpression.Empty;
        foreach (var (index, text) in Texts.Index())
        {
            var format = text.Replace("{", "{{", StringComparison.Ordinal).Replace("}", "}}", StringComparison.Ordinal);
            var argument = new ReferenceExpressionBuilder();
            argument.AppendLiteral(format);
            argument.AppendValueProvider(middle);
            argument.AppendLiteral(format);
            app.WithEnvironment($"V{index}", text).WithArgs(argument.Build());
        }
    }

    /// <summary>
    /// Publishes each test string as a parameter default, and returns the indexes of the strings that the log doesn't report as omitted.
    /// </summary>
    private async Task<int[]> PublishDefaultsAsync(string target)
    {
        await _application.PublishAsync(target, builder =>
        {
            var app = AddApp(builder);
            foreach (var (index, text) in Texts.Index())
            {
                app.WithEnvironment(
                    $"V{index}", builder.AddParameter($"p{index}", text, publishValueAsDefault: true).WithDescription(text));
            }
        });

        var log = _application.Log;
        var omitted = Enumerable.Range(0, Texts.Length).ToLookup(index => log.Contains($"Warning: p{index} (", StringComparison.Ordinal));
        Assert.All(omitted[true], index => Assert.Matches(@"[\p{Cc}$`\\]", Texts[index]));
        return [.. omitted[false]];
    }

    private async Task<YamlNode> ReadComposeAsync()
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(await TargetTools.ComposeConfigurationAsync(_application.GetPath("compose"))));
        return stream.Documents[0].RootNode["services"]["odd"];
    }
}
