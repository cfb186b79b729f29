using System.Text;
using RedisTopologies.Hosting.Drills.Recording;

namespace Hosting.Tests.Drills;

public sealed class KeyPatternTests
{
    private readonly KeyPatterns _patterns = new();

    [Theory]
    [InlineData("DataProtection-Keys", "DataProtection-Keys")]
    [InlineData("user:42:cart", "user:*:cart")]
    [InlineData("item123", "item*")]
    [InlineData("{hangfire}:job:6f1ed002ab5595859014ebf0951522d9", "{hangfire}:job:*")]
    [InlineData("order-abcdefab-cdef-4abc-8def-abcdefabcdef", "order-*")]
    [InlineData("Shop6f1ed002-ab55-9585-9014-ebf0951522d9", "*")]
    [InlineData("Shop61100027-ab55-9585-9014-ebf0951522d9", "*")]
    [InlineData("Shopfadedcab-face-9585-9014-ebf0951522d9", "*")]
    [InlineData("sess:KxQzTpWmLrVbNcHdJfGsYaUeIo", "sess:*")]
    [InlineData("sess:_xQzTpWmLrVbNcHdJfGsYaUeIo", "sess:*")]
    [InlineData("sess:-xQzTpWmLrVbNcHdJfGsYaUeIo", "sess:*")]
    [InlineData("__tag_17", "__tag_*")]
    [InlineData("user:ann.lee@example.com:profile", "user:*:profile")]
    [InlineData("token:q1W2/e3R4/t5Y6==", "token:*")]
    [InlineData("page:/products/17/reviews", "page:/products/*/reviews")]
    [InlineData("name:<script>", "name:*")]
    [InlineData("city:Zürich:weather", "city:*")]
    [InlineData("shop__MSOCV_GET/products/1", "the output cache")]
    [InlineData("__MSOCT_products", "the output cache's tags")]
    [InlineData("__MSOCT", "the output cache's list of tags")]
    [InlineData("", "")]
    public void A_pattern_keeps_words_and_hides_identifiers(string key, string pattern) => Assert.Equal(pattern, Get(key));

    [Fact]
    public void Words_become_identifiers_when_a_position_has_many()
    {
        string[] keys = [.. Enumerable.Range(0, 200).Select(number => $"user:{GetWord(number)}:cart")];

        Assert.Equal("user:*:cart", keys.Select(key => Get(key)).ToArray()[^1]);
        Assert.Equal(keys[0], Get(keys[0]));
        Assert.Equal("user:*:cart", Get(keys[0], hidesFirstWords: true));
    }

    [Fact]
    public void Random_keys_yield_a_bounded_number_of_short_patterns()
    {
        var random = new Random(50);
        var alphabet = "xyzQ1:/-{ @\u0001"u8.ToArray();

        var patterns = Enumerable.Range(0, 200_000).Select(_ => _patterns.Get(random.GetItems(alphabet, random.Next(300)))).ToHashSet();

        Assert.InRange(patterns.Count, 100, 10_000);
        Assert.InRange(patterns.Max(pattern => pattern.Length), 1, 130);
    }

    private static string GetWord(int number) => $"m{(char)('a' + (number / 26))}{(char)('a' + (number % 26))}";

    private string Get(string key, bool hidesFirstWords = false) => _patterns.Get(Encoding.UTF8.GetBytes(key), hidesFirstWords);
}
