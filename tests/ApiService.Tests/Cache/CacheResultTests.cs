using System.Text;
using System.Text.Json;
using ApiService.Cache;
using Microsoft.AspNetCore.Http;
using RedisLib;

namespace ApiService.Tests.Cache;

public sealed class CacheResultTests
{
    private static readonly RedisEndpoint Master = new("127.0.0.1", 6379);

    [Fact]
    public async Task A_response_is_one_JSON_object_with_endpoints_as_strings() => Assert.Equal(
        """{"mode":"sentinel","key":"k\"é","value":"v\né","servedBy":"[::1]:6380","master":"127.0.0.1:6379","replica":null"""
        + ""","client":"RedisLib"}""",
        await WriteAsync(
            new CacheAnswer("sentinel", "k\"é", "v\né"u8.ToArray(), new RedisEndpoint("::1", 6380), Master, null, "RedisLib")));

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(200_000)]
    public async Task A_value_of_any_length_is_written_completely(int repetitions)
    {
        // The leading "a" offsets the two-byte characters so that some of them span the chunk boundaries of a long value.
        var text = "a" + string.Concat(Enumerable.Repeat("é\"\n", repetitions));

        Assert.Equal(text, await ValueAsync(Encoding.UTF8.GetBytes(text)));
    }

    [Fact]
    public async Task Bytes_that_are_not_UTF_8_are_shown_as_replacement_characters() =>
        Assert.Equal("a\uFFFDb", await ValueAsync([(byte)'a', 0xff, (byte)'b']));

    private static async Task<string?> ValueAsync(byte[] value)
    {
        using var json = JsonDocument.Parse(await WriteAsync(new CacheAnswer("sentinel", "k", value, Master, Master, null, "RedisLib")));
        return json.RootElement.GetProperty("value").GetString();
    }

    private static async Task<string> WriteAsync(CacheAnswer answer)
    {
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Response = { Body = body } };
        await new CacheResult(answer).ExecuteAsync(context);
        await context.Response.BodyWriter.FlushAsync();
        return Encoding.UTF8.GetString(body.ToArray());
    }
}
