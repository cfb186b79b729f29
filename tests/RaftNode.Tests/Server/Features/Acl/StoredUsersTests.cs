using RaftNode.Acl;
using RaftNode.Raft.Core.Log;
using RaftNode.Server.Features.Raft.Acl;

namespace RaftNode.Tests.Server.Features.Acl;

public sealed class StoredUsersTests
{
    private const string FirstVersion =
        "raftnode-users 1\n"
        + "user app on #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b %R~a* &* -@all +@read +later (~b &* -@all +set)\n"
        + "rights user default on ~* &* +@all -flushall\n"
        + "deleted gone";

    private const string SecondVersion =
        "raftnode-users 2\n"
        + "deleted a\ncommit 2 7 fd0c6c4c\n"
        + "forgotten a\nuser b on resetchannels -@all\ncommit 3 12 7cb48b0d";

    [Fact]
    public void The_stored_format_is_stable()
    {
        var changes = UserChanges.Parse(FirstVersion);

        Assert.Equal(FirstVersion, changes.Text);
        Assert.True(changes.Find("app")!.ApplyTo(null)!.Accepts("secret"u8));
        Assert.Equal("user default on nopass ~* &* +@all -flushall", changes.Find("default")!.ApplyTo(User.Default)!.Line);
        Assert.Null(changes.Find("gone")!.ApplyTo(User.Default));
    }

    [Fact]
    public void A_newer_format_version_is_rejected()
    {
        Assert.Throws<RuleException>(() => UserChanges.Parse("raftnode-users 2"));
        Assert.Throws<RuleException>(() => UserJournal.Parse("raftnode-users 3"));
    }

    [Fact]
    public void Length_matches_the_text_after_every_change()
    {
        var changes = UserChanges.Parse(FirstVersion).With([UserChange.Parse("deleted app"), UserChange.Parse("user app on")]);

        Assert.All([changes, changes.Without("gone"), changes.Without("absent")], one => Assert.Equal(one.Text.Length, one.Length));
    }

    [Fact]
    public void The_journal_format_is_stable()
    {
        var (users, position) = UserJournal.Parse(SecondVersion);

        Assert.Equal("raftnode-users 1\nuser b on resetchannels -@all", users.Text);
        Assert.Equal(new LogPosition(3, 12), position);
    }

    [Fact]
    public void A_torn_last_batch_is_ignored_at_any_length()
    {
        for (var length = SecondVersion.IndexOf("\nforgotten", StringComparison.Ordinal); length < SecondVersion.Length; length++)
        {
            var (users, position) = UserJournal.Parse(SecondVersion[..length]);

            Assert.Equal(("raftnode-users 1\ndeleted a", new LogPosition(2, 7)), (users.Text, position!.Value));
        }
    }

    [Fact]
    public void Corruption_before_the_last_batch_is_an_error() =>
        Assert.Throws<RuleException>(() => UserJournal.Parse(SecondVersion.Replace("deleted a", "deleted b", StringComparison.Ordinal)));
}
