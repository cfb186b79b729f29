using RaftNode.Commands;

namespace RaftNode.Tests.Commands.Streams;

/// <summary>Tests that Redis 8 stream writes are rejected while a Raft group may contain a node that runs an older version.</summary>
public sealed class RaftVersionTests : IGroupVersion
{
    private readonly CommandRunner _runner = new();

    public RaftVersionTests() =>
        Array.ForEach(["XADD s 1 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >"], line => _runner.Run(line));

    bool IGroupVersion.TryRaise() => false;

    [Theory]
    [InlineData("XACKDEL s g IDS 1 1")]
    [InlineData("XDELEX s IDS 1 1")]
    [InlineData("XNACK s g FAIL IDS 1 1")]
    [InlineData("XCFGSET s IDMP-MAXSIZE 5")]
    [InlineData("XIDMPRECORD s p m 1")]
    [InlineData("XADD s IDMPAUTO p * a 1")]
    [InlineData("XADD s DELREF MAXLEN 0 * a 1")]
    [InlineData("XTRIM s MAXLEN 0 DELREF")]
    [InlineData("XREADGROUP GROUP g d CLAIM 0 STREAMS s >")]
    public void A_new_write_is_rejected_and_changes_nothing(string request)
    {
        var before = DataSet.Describe(_runner);
        _runner.GroupVersion = this;

        Assert.Contains("too old", _runner.Run(request).AsString());
        Assert.Equal(before, DataSet.Describe(_runner));
    }

    [Theory]
    [InlineData("XACK s g 1", true)]
    [InlineData("XNACK s g FAIL IDS 1 1", false)]
    [InlineData("XADD s IDMPAUTO p * a 1", false)]
    public void RESTORE_is_rejected_only_for_new_state(string change, bool isAccepted)
    {
        _runner.Run(change);
        var payload = _runner.Run("DUMP s").AsBytes();
        _runner.GroupVersion = this;

        var reply = _runner.Run([.. CommandRunner.Words("RESTORE t 0"), payload]);

        Assert.Equal((isAccepted, isAccepted), (!reply.IsError, _runner.Run("EXISTS t").AsInt64() == 1));
    }
}
