using RaftNode.Server.Sessions;

namespace RaftNode.Tests.Server.Sessions;

public sealed class SessionTableTests
{
    private readonly SessionTable _table = new();

    [Fact]
    public void Remaining_sessions_are_visited_immediately_after_a_mass_disconnect()
    {
        var all = Enumerable.Range(0, 1000).Select(_ => _table.Add(NullSocket.Instance, now: 0)).ToArray();
        Session[] left = [all[3], all[999]];
        foreach (var session in all.Except(left))
        {
            _table.Close(session);
        }

        _table.ReleaseClosed();
        var cursor = 500;
        var visited = new List<Session>();
        _table.Visit(ref cursor, count: 2, visited);

        Assert.Equal(left, visited.OrderBy(session => session.Id));
        Assert.Equal(left, _table.All);
        Assert.Equal(2, _table.Count);
    }

    [Fact]
    public void All_sessions_are_visited_in_turn()
    {
        var all = Enumerable.Range(0, 10).Select(_ => _table.Add(NullSocket.Instance, now: 0)).ToArray();
        var cursor = 0;
        var visited = new List<Session>();

        for (var i = 0; i < 5; i++)
        {
            _table.Visit(ref cursor, count: 2, visited);
        }

        Assert.Equal(all, visited.OrderBy(session => session.Id));
    }

    [Fact]
    public void A_session_is_found_by_its_ID_until_it_is_closed()
    {
        var (first, second) = (_table.Add(NullSocket.Instance, now: 0), _table.Add(NullSocket.Instance, now: 0));

        Assert.Same(first, _table.Find(first.Id));
        _table.Close(first);

        Assert.Null(_table.Find(first.Id));
        Assert.Null(_table[first.Token]);
        Assert.Same(second, _table.Find(second.Id));
        Assert.Same(second, _table[second.Token]);
    }
}
