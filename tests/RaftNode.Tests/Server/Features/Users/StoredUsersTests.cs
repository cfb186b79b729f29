using RaftNode.Acl;

namespace RaftNode.Tests.Server.Features.Users;

public sealed class StoredUsersTests
{
    private const string FirstVersion =
        "raftnode-users 1\n"
        + "user app on #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b %R~a* &* -@all +@read +later (~b &* -@all +set)\n"
        + "rights user default on ~* &* +@all -flushall\n"
        + "deleted gone";

    [Fact]
    public void The_stored_form_never_changes()
    {
        var changes = UserChanges.Parse(FirstVersion);

        Assert.Equal(FirstVersion, changes.Text);
        Assert.True(changes.Find("app")!.Over(null)!.Accepts("secret"u8));
        Assert.Equal("user default on nopass ~* &* +@all -flushall", changes.Find("default")!.Over(User.Open)!.Line);
        Assert.Null(changes.Find("gone")!.Over(User.Open));
    }

    [Fact]
    public void A_later_version_is_refused() => Assert.Throws<RuleException>(() => UserChanges.Parse("raftnode-users 2"));
}
