namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>Tests that the server keeps running when a script exceeds a resource limit.</summary>
public sealed class ScriptLimitTests
{
    private const string TooLong = "busy-reply-threshold";

    [Theory]
    [InlineData("while true do end", TooLong)]
    [InlineData("while true do pcall(function() while true do end end) end", TooLong)]
    [InlineData("local function f() return f() end return f()", TooLong)]
    [InlineData("return string.find(string.rep('a',100000),string.rep('a?',1000)..string.rep('a',1000)..'b')", TooLong)]
    [InlineData("local t={} for i=1,1e6 do t[i]=i end while true do table.insert(t,1,0) end", TooLong)]
    [InlineData("local s=string.rep('x',1e8) while true do local u=string.find(s,'y',1,true) end", TooLong)]
    [InlineData("return coroutine.wrap(function() while true do end end)()", TooLong)]
    [InlineData("local function f() return 1+f() end return f()", "stack overflow")]
    [InlineData("local t=setmetatable({},{__index=function(t,k) return t[k] end}) return t.x", "C stack overflow")]
    [InlineData("local function f() return pcall(f) end local function g() return coroutine.wrap(g)() end return g()", "C stack overflow")]
    [InlineData("return string.rep('x',1e10)", "string length overflow")]
    [InlineData("local t={} t[1]=t return cjson.encode(t)", "excessive nesting")]
    [InlineData("return cjson.decode(string.rep('[',1e6))", "too many nested data structures")]
    public void A_script_that_exceeds_a_limit_is_aborted(string script, string error)
    {
        // Use a long time limit for scripts that should fail for another reason, so that a busy machine doesn't time them out first.
        using var server = new InProcessServer([$"busy-reply-threshold {(error == TooLong ? 500 : 60_000)}"]);
        using var connection = server.Connect();

        var reply = connection.Execute($"EVAL \"{script}\" 0");

        Assert.Contains(error, reply.ToString(), StringComparison.Ordinal);
        Assert.Equal("3", connection.Execute("EVAL \"return redis.call('incrby','n',3)\" 0").ToString());
    }
}
