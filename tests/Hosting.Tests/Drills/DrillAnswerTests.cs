using System.Text;
using RedisTopologies.Hosting.Drills.Confirming;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class DrillAnswerTests : IDisposable
{
    private static readonly ProposedAction Products = ProposedAction.ForRequest("api", "/products?page={id}&sort=\"a\"");
    private static readonly ProposedAction Refund = ProposedAction.ForRequest("api", "/orders/{number}/refund");
    private static readonly DrillQuestion Question = new([Products, Refund, ProposedAction.CacheMisses], ["database"]);

    private readonly TemporaryDirectory _directory = new();

    private string FilePath => Path.Combine(_directory.Path, "cache.drill.json");

    [Theory]
    [InlineData(" Y ", "0,1,2")]
    [InlineData("only 1, 3", "0,2")]
    [InlineData("EXCEPT 2", "0,2")]
    [InlineData("", null)]
    [InlineData("2", null)]
    [InlineData("yes 2", null)]
    [InlineData("except", null)]
    [InlineData("except 4", null)]
    [InlineData("except 1-2", null)]
    public void Only_an_unambiguous_reply_allows_anything(string reply, string? expected) =>
        Assert.Equal(expected, Question.ParseReply(reply) is { } allowed ? string.Join(',', allowed.Order()) : null);

    [Fact]
    public void A_saved_question_allows_nothing_and_is_asked_again()
    {
        var saved = SaveAndRead(allowed: null);

        Assert.All(Question.Actions, action => Assert.Equal((false, true), (saved.Allows(action), saved.IsOpen(action))));
        var text = File.ReadAllText(FilePath);
        Assert.Contains("\"cacheMisses\": null", text, StringComparison.Ordinal);
        Assert.DoesNotMatch("discardChanges|queues", text);
    }

    [Fact]
    public void A_saved_answer_is_asked_again_only_for_a_new_queue()
    {
        var saved = SaveAndRead(allowed: [0]);
        var (link, queue) = (ProposedAction.ForRequest("api", "/orders/latest/refund?x=1"), new ProposedAction(ActionKind.Queue, "q", "q"));
        ProposedAction[] all = [.. Question.Actions, ProposedAction.ForRequest("api", "/new"), link, queue];

        Assert.Equal([Products], all.Where(saved.Allows));
        Assert.Equal([queue], all.Where(saved.IsOpen));
        Assert.Equal([Refund, ProposedAction.CacheMisses, link], all.Where(action => !(saved with { AllowsRest = true }).Allows(action)));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void An_edited_file_can_have_comments_and_any_Unicode_encoding(string encoding)
    {
        const string text = "// Reviewed\r\n{ \"Version\": 1, \"requests\": { \"api GET /orders/{number}/refund\": true, }, }\r\n";
        File.WriteAllText(FilePath, text, Encoding.GetEncoding(encoding));

        Assert.True(AnswerFile.Read(FilePath).Allows(Refund));
    }

    [Theory]
    [InlineData("", "line 1")]
    [InlineData("{}", "has a version")]
    [InlineData("""{ "version": 2 }""", "version 1")]
    [InlineData("""{ "version": 1, "request": {} }""", "$.request")]
    [InlineData("""{ "version": 1, "cacheMisses": "no" }""", "$.cacheMisses")]
    [InlineData("""{ "version": 1, "queues": { "jobs": false, "jobs": true } }""", "appears once")]
    public void An_invalid_file_is_rejected(string text, string advice)
    {
        File.WriteAllText(FilePath, text);

        Message.Names(Assert.Throws<DistributedApplicationException>(() => AnswerFile.Read(FilePath)).Message, FilePath, advice);
    }

    public void Dispose() => _directory.Dispose();

    private DrillAnswer SaveAndRead(HashSet<int>? allowed)
    {
        Assert.Null(AnswerFile.TryWrite(FilePath, new DrillAnswer().With(Question, allowed, hasRequests: true), Question));
        return AnswerFile.Read(FilePath);
    }
}
