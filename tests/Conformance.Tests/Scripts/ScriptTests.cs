using System.Text;
using System.Text.RegularExpressions;
using RedisLib.Resp;

namespace Conformance.Tests.Scripts;

/// <summary>Runs the same Lua scripts on redis-server and RaftNode, and verifies that the replies are identical.</summary>
public sealed partial class ScriptTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    /// <summary>The number of random scripts to generate for each seed.</summary>
    private const int RandomScriptCount = 300;

    /// <summary>Lua helper functions that format values as text. Tables are formatted in iteration order.</summary>
    private const string Prelude =
        "local function show(v) if type(v) == 'table' then local r = {} for k, x in pairs(v) do r[#r + 1] = tostring(k) .. '=' .."
        + " (type(x) == 'table' and '{}' or tostring(x)) end return '{' .. table.concat(r, ',') .. '}' elseif type(v) == 'string' "
        + "then return string.format('%q', v) elseif type(v) == 'function' then return 'function' else return tostring(v) end end "
        + "local function P(...) local r = {} for i = 1, select('#', ...) do r[i] = show((select(i, ...))) end return "
        + "table.concat(r, ' ') end ";

    [Theory]
    [InlineData("language.txt")]
    [InlineData("redis.txt")]
    public async Task Scripts_return_the_same_replies_as_in_Redis(string file)
    {
        var scripts = (await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Scripts", file))).TrimEnd('\n')
            .Split("\n--==\n");

        await CompareAsync(scripts);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Duration", "Long")]
    public async Task Random_scripts_return_the_same_replies_as_in_Redis(int seed)
    {
        var random = new RandomScripts(seed);

        await CompareAsync([.. Enumerable.Range(0, RandomScriptCount).Select(_ => random.Next())]);
    }

    private async Task CompareAsync(IReadOnlyList<string> scripts)
    {
        await using var theirs = await RawConnection.OpenAsync(servers.Redis, RespVersion.Resp2);
        await using var ours = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp2);
        var differences = new StringBuilder();
        foreach (var script in scripts)
        {
            var request = EncodeRequest("EVAL", Prelude + script, "2", "k1", "k2", "a1", "22", "3.5");
            var (expected, actual) = (Comparable(await theirs.ExecuteAsync(request)), Comparable(await ours.ExecuteAsync(request)));
            if (expected != actual)
            {
                differences.Append("\n\n").Append(script).Append("\nexpected ").Append(expected).Append("\nactual   ").Append(actual);
            }
        }

        Assert.True(differences.Length == 0, differences.ToString());
    }

    /// <summary>Formats a reply for comparison, masking the memory addresses of Lua tables.</summary>
    private static string Comparable(byte[] reply) => Address().Replace(Notation.Format(reply), "0x");

    [GeneratedRegex("0x7[0-9a-f]+", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Address();

    private static byte[] EncodeRequest(params string[] words)
    {
        var writer = new RespWriter();
        writer.WriteArrayHeader(words.Length);
        foreach (var word in words)
        {
            writer.WriteBulkString(word);
        }

        return writer.Written.ToArray();
    }
}
