using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Verifies that the examples in the test kit's documentation are copied from real tests.</summary>
public sealed partial class TestKitTests
{
    [Theory]
    [InlineData("Testing/README.md", "tests/Testing.Tests/")]
    [InlineData("docs/guides/find-lost-writes.md", "tests/Testing.Tests/Samples/")]
    [InlineData("docs/guides/find-races.md", "tests/Testing.Tests/Samples/")]
    public void Each_example_is_copied_from_a_test(string page, string directory)
    {
        var tests = Repository.CSharp(directory).Select(file => WithoutIndentation(Repository.Read(file))).ToList();
        var examples = Example().Matches(Repository.Read(page)).Select(match => match.Groups["code"].Value).ToList();

        Assert.NotEmpty(examples);
        Assert.All(
            examples, example => Assert.Contains(tests, test => test.Contains(WithoutIndentation(example), StringComparison.Ordinal)));
    }

    private static string WithoutIndentation(string code) => string.Join('\n', code.Split('\n').Select(line => line.Trim()));

    [GeneratedRegex("```csharp\n(?<code>.*?)```", RegexOptions.Singleline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Example();
}
