namespace Conformance.Tests;

/// <summary>Reads and writes conformance case files.</summary>
/// <remarks>
/// <code>
/// == title of the case
/// > SET k "a b"         a request, quoted as in redis-cli
/// +OK|                  the reply, with | for CRLF and \| for a literal |
/// > HGETALL h
/// 2 *2|$1|a|$1|b|       the reply in RESP2
/// 3 %1|$1|a|$1|b|       the reply in RESP3
/// >? SMEMBERS s         the reply's elements can be in any order
/// >raw *1|$4|PING|      sends raw bytes
/// >more                 sends nothing and reads one more reply
/// >send BLPOP k 0       sends a request without reading the reply (use >more to read it later)
/// >close                closes the connection
/// >[b] GET k            runs any of these steps on the named connection, opening it if needed
/// (end)                 no reply, because the server closed the connection
/// </code>
/// Each case starts with empty databases and a new connection. Lines that start with # are comments. Replies are recorded from Redis 7.0,
/// unless the file contains the line <c># Server: Redis 8.8</c> or <c># Server: Valkey 9.1</c>.
/// </remarks>
internal static class CaseFile
{
    /// <summary>The placeholder that is used instead of a reply when the server closes the connection.</summary>
    public const string End = "(end)";

    public static IReadOnlyList<Case> Read(string path)
    {
        var cases = new List<Case>();
        foreach (var line in File.ReadLines(path))
        {
            if (line.StartsWith("== ", StringComparison.Ordinal))
            {
                cases.Add(new Case(line[3..], []));
            }
            else if (line.StartsWith('>'))
            {
                cases[^1].Steps.Add(Step.Parse(line));
            }
            else if (line.Length > 0 && !line.StartsWith('#'))
            {
                cases[^1].Steps[^1].AddReply(line);
            }
        }

        return cases;
    }

    /// <summary>Rewrites the expected replies in a case file, leaving all other lines unchanged.</summary>
    public static void Write(string path, IReadOnlyList<Case> cases)
    {
        var steps = new Queue<Step>(cases.SelectMany(@case => @case.Steps));
        var lines = new List<string>();
        foreach (var line in File.ReadLines(path))
        {
            if (line.Length == 0 || line.StartsWith('#') || line.StartsWith("== ", StringComparison.Ordinal))
            {
                lines.Add(line);
            }
            else if (line.StartsWith('>'))
            {
                lines.Add(line);
                lines.AddRange(steps.Dequeue().ReplyLines());
            }
        }

        File.WriteAllLines(path, lines);
    }
}

/// <summary>Represents a test case, which is a sequence of requests and expected replies.</summary>
/// <param name="Title">The description of the behavior being tested.</param>
/// <param name="Steps">The steps, in execution order.</param>
internal sealed record Case(string Title, List<Step> Steps);
