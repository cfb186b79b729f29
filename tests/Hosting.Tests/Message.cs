namespace Hosting.Tests;

/// <summary>Checks that a message names the right things, without depending on the sentence around them.</summary>
internal static class Message
{
    public static void Names(string? message, params string[] terms) =>
        Assert.All(terms, term => Assert.Contains(term, message, StringComparison.Ordinal));
}
