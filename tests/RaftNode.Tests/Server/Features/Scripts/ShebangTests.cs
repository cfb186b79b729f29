using System.Text;

namespace RaftNode.Tests.Server.Features.Scripts;

public sealed class ShebangTests
{
    [Theory]
    [InlineData("#!lua\r\nreturn 42\r\n")]
    [InlineData("#!lua flags=no-writes\r\nreturn 42\r\n")]
    [InlineData("#!lua\tflags=no-writes,allow-oom \nreturn 42")]
    [InlineData("#!lua flags='no-writes'\nreturn 42")]
    public void A_shebang_with_any_whitespace_or_quotes_runs(string script)
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        var text = Encoding.ASCII.GetBytes(script);

        Assert.Equal("42", client.Execute([[.. "EVAL"u8], text, [.. "0"u8]]).ToString());
    }

    [Theory]
    [InlineData(@"EVAL ""\xef\xbb\xbfreturn 1"" 0", "byte order mark")]
    [InlineData(@"SCRIPT LOAD ""\xff\xfer\x00""", "byte order mark")]
    [InlineData(@"FUNCTION LOAD ""\xef\xbb\xbf#!lua name=a\n""", "byte order mark")]
    [InlineData(@"EVAL ""#!lua\r\n\r\nerror('x')"" 0", "user_script:3: x")]
    [InlineData(@"EVAL ""#!js\nreturn 1"" 0", "Unexpected engine in script shebang: #!js")]
    [InlineData(@"EVAL ""#!lua '\nreturn 1"" 0", "Invalid engine in script shebang")]
    [InlineData(@"EVAL ""#!lua no-writes\nreturn 1"" 0", "Unknown lua shebang option: no-writes")]
    [InlineData(@"SCRIPT LOAD ""!#!lua\r\nreturn 1""", "Error compiling script")]
    public void An_error_names_its_cause(string request, string cause)
    {
        using var server = new InProcessServer();
        using var client = server.Connect();

        Assert.Contains(cause, client.Execute(request).ToString(), StringComparison.Ordinal);
    }
}
