using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Server.Features.Acl;

internal static class UserConnections
{
    public const string NoKeys = "NOPERM this user has no permissions to access one of the keys used as arguments";

    /// <summary>Authenticates as the specified user with the shared test password.</summary>
    public static TestConnection As(this TestConnection connection, string user)
    {
        connection.Do($"AUTH {user} s3cret");
        return connection;
    }

    public static string Text(this TestConnection connection, string line) => connection.Execute(line).ToString();

    /// <summary>Sends the commands as one pipeline and asserts that none of them fails.</summary>
    public static void Do(this TestConnection connection, params string[] lines) =>
        Assert.All(connection.ExecuteAll([.. lines.Select(CommandRunner.Words)]), reply => Assert.False(reply.IsError, reply.ToString()));
}
