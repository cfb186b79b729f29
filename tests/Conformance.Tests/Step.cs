using System.Text;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Represents one step of a test case: a request and its expected reply.</summary>
internal sealed class Step
{
    private const string RawStart = ">raw ";
    private const string UnorderedStart = ">? ";
    private const string SendStart = ">send ";
    private const string More = ">more";
    private const string Close = ">close";

    private Step(byte[] request) => Request = request;

    /// <summary>Gets the encoded request.</summary>
    public byte[] Request { get; }

    /// <summary>Gets the name of the connection to use, or an empty string for the default connection.</summary>
    public string Connection { get; private init; } = "";

    /// <summary>Gets a value indicating whether the reply's elements can be in any order.</summary>
    public bool IsUnordered { get; private init; }

    /// <summary>Gets a value indicating whether the step reads a reply.</summary>
    public bool HasReply { get; private init; } = true;

    /// <summary>Gets a value indicating whether the step closes the connection instead of sending a request.</summary>
    public bool Closes { get; private init; }

    /// <summary>Gets the step's line from the case file, for use in error messages.</summary>
    public string Text { get; private init; } = "";

    /// <summary>Gets the expected RESP2 and RESP3 replies, in case file notation.</summary>
    private string?[] Replies { get; } = new string?[2];

    public static Step Parse(string text)
    {
        var nameEnd = text.StartsWith(">[", StringComparison.Ordinal) ? text.IndexOf(']', StringComparison.Ordinal) : 0;
        var connection = nameEnd > 0 ? text[2..nameEnd] : "";
        var line = ">" + text[(nameEnd + 1)..];
        if (line is More or Close)
        {
            return new Step([]) { Text = text, Connection = connection, Closes = line == Close, HasReply = line == More };
        }

        if (line.StartsWith(RawStart, StringComparison.Ordinal))
        {
            return new Step(Notation.Parse(line[RawStart.Length..])) { Text = text, Connection = connection };
        }

        var isUnordered = line.StartsWith(UnorderedStart, StringComparison.Ordinal);
        var isSent = line.StartsWith(SendStart, StringComparison.Ordinal);
        var words = line[(isUnordered ? UnorderedStart.Length : isSent ? SendStart.Length : 1)..];
        return new Step(EncodeRequest(words)) { Text = text, Connection = connection, IsUnordered = isUnordered, HasReply = !isSent };
    }

    /// <summary>Returns the expected reply for a protocol version, in case file notation.</summary>
    public string Expected(RespVersion version) =>
        Replies[IndexOf(version)] ?? throw new FormatException($"The case file has no expected reply for: {Text}");

    /// <summary>Parses a reply line from a case file and stores it as the expected reply.</summary>
    public void AddReply(string line)
    {
        if (line.StartsWith("2 ", StringComparison.Ordinal))
        {
            Replies[0] = line[2..];
        }
        else if (line.StartsWith("3 ", StringComparison.Ordinal))
        {
            Replies[1] = line[2..];
        }
        else
        {
            SetReply(line);
        }
    }

    public void SetReply(RespVersion version, string reply) => Replies[IndexOf(version)] = reply;

    /// <summary>Sets the same expected reply for both RESP2 and RESP3.</summary>
    public void SetReply(string reply) => Replies[0] = Replies[1] = reply;

    /// <summary>
    /// Formats the expected replies as case file lines. A push message always gets a protocol prefix, because its leading <c>&gt;</c> would
    /// otherwise be parsed as a request.
    /// </summary>
    public IEnumerable<string> ReplyLines() =>
        !HasReply ? []
        : Replies[0] == Replies[1] && Replies[0] is not ['>', ..] ? [Replies[0]!] : [$"2 {Replies[0]}", $"3 {Replies[1]}"];

    private static byte[] EncodeRequest(string line)
    {
        if (!InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words))
        {
            throw new FormatException($"The request has unbalanced quotes: {line}");
        }

        var writer = new RespWriter(RespVersion.Resp2);
        writer.WriteArrayHeader(words.Count);
        foreach (var word in words)
        {
            writer.WriteBulkString(word);
        }

        return writer.Written.ToArray();
    }

    private static int IndexOf(RespVersion version) => version == RespVersion.Resp2 ? 0 : 1;
}
