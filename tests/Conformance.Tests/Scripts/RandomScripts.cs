using System.Globalization;
using System.Text;

namespace Conformance.Tests.Scripts;

/// <summary>
/// Generates random Lua scripts that terminate and return all their variables. Some scripts raise errors, which must also match Redis.
/// </summary>
internal sealed class RandomScripts(int seed)
{
    private const int MaxDepth = 3;
    private static readonly string[] Variables = ["a", "b", "c", "d"];
    private static readonly string[] Operators = ["+", "-", "*", "/", "%", "^", "..", "==", "~=", "<", "<=", ">", ">=", "and", "or"];
    private static readonly string[] Constants =
        ["nil", "true", "false", "0", "1", "2", "3.5", "10", "-1", "'x'", "'10'", "'abc'", "\"\"", "{}", "{1,2,3}", "{k='v',7}"];

    private static readonly string[] Functions =
    [
        "tostring({0})", "tonumber({0})", "type({0})", "#tostring({0})", "math.floor(tonumber({0}) or 0)", "string.rep(tostring({0}),2)",
        "string.sub(tostring({0}),2,-2)",
        "string.upper(tostring({0}))", "string.format('%s|%s',tostring({0}),tostring({1}))", "select('#',{0},{1})", "(select(2,{0},{1}))",
        "math.max(tonumber({0}) or 1,tonumber({1}) or 2)",
        "string.find(type({0}),type({1}),1,true)", "({0})[{1}]", "({0}).k", "bit.band(tonumber({0}) or 7,tonumber({1}) or 3)",
        "cjson.encode({{{0},{1}}})",
        "(string.gsub(tostring({0}),'%w',{{a='A',['1']='one'}}))", "string.byte(type({0}),2)", "rawequal({0},{1})", "#{{{0},{1}}}",
        "next({{{0}}})",
    ];

    private readonly System.Random _random = new(seed);

    /// <summary>Generates the next random script.</summary>
    public string Next()
    {
        var script = new StringBuilder("local a,b,c,d=1,'two',{1,2,k='v'},nil ");
        var statements = 1 + _random.Next(6);
        for (var i = 0; i < statements; i++)
        {
            AddStatement(script, 0);
        }

        return script.Append("return P(a,b,c,d)").ToString();
    }

    private void AddStatement(StringBuilder script, int depth)
    {
        var kind = depth < MaxDepth ? _random.Next(9) : 0;
        switch (kind)
        {
            case 5:
                script.Append(CultureInfo.InvariantCulture, $"if {Expression(1)} then ");
                AddStatement(script, depth + 1);
                script.Append("else ");
                AddStatement(script, depth + 1);
                script.Append("end ");
                break;
            case 6:
                script.Append(CultureInfo.InvariantCulture, $"for i={_random.Next(-2, 5)},{_random.Next(1, 6)} do ");
                AddStatement(script, depth + 1);
                script.Append("end ");
                break;
            case 7:
                script.Append(CultureInfo.InvariantCulture, $"{Pick(Variables)}=(function(x,...) ");
                AddStatement(script, depth + 1);
                script.Append(CultureInfo.InvariantCulture, $"return {Expression(1)} end)({Expression(2)},{Expression(2)}) ");
                break;
            case 8:
                script.Append(
                    CultureInfo.InvariantCulture, $"{Pick(Variables)},{Pick(Variables)}=pcall(function() return {Expression(0)} end) ");
                break;
            case 4:
                script.Append(CultureInfo.InvariantCulture, $"if type(c)=='table' then c[{Expression(2)}]={Expression(1)} end ");
                break;
            default:
                script.Append(CultureInfo.InvariantCulture, $"{Pick(Variables)}={Expression(0)} ");
                break;
        }
    }

    private string Expression(int depth) => (depth >= MaxDepth ? _random.Next(2) : _random.Next(7)) switch
    {
        0 => Pick(Variables),
        1 => Pick(Constants),
        2 or 3 => $"({Expression(depth + 1)} {Pick(Operators)} {Expression(depth + 1)})",
        4 => $"(not {Expression(depth + 1)})",
        _ => string.Format(CultureInfo.InvariantCulture, Pick(Functions), Expression(depth + 1), Expression(depth + 1)),
    };

    private string Pick(string[] from) => from[_random.Next(from.Length)];
}
