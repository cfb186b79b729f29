using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Checks that the simulator can run the node agent's core, and can remove each of its rules.</summary>
public sealed partial class NodeAgentTests
{
    [Fact]
    public void The_core_uses_no_clock_socket_file_or_thread() => Assert.Empty(
        from file in Repository.CSharp("NodeAgent/Core/").Concat(Repository.CSharp("NodeAgent/Topologies/"))
        from use in Effect().Matches(Repository.ReadCode(file))
        select $"{file}: {use.Value}");

    [Fact]
    public void Each_rule_that_the_simulation_suite_removes_occurs_once() => Assert.Empty(
        from block in Repository.Read("tests/suites/simulation/rules.txt").ReplaceLineEndings("\n").Split("\n\n").Skip(1)
        let lines = block.Split('\n')
        where Repository.Read($"NodeAgent/{lines[0].Split(' ')[1]}").Split(lines[1]).Length != 2
        select $"Update '{lines[0]}' in tests/suites/simulation/rules.txt");

    [GeneratedRegex(
        @"\b(NodeAgent\.Host|System\.(IO|Net\.Sockets|Diagnostics(?!\.CodeAnalysis))|TimeProvider\.System|Stopwatch"
            + @"|PeriodicTimer|CancelAfter|Random\w*\."
            + @"|DateTime(Offset)?\.(Utc)?Now|Guid\.NewGuid|(?<!\.)(File|Directory|Environment|Console|Dns)\.|Task\.Delay"
            + @"|Task\.(Run|Yield|Factory)\b|Thread\w*\.|new Thread|Parallel\.|ConfigureAwait|Interlocked\.|lock \()",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex Effect();
}
