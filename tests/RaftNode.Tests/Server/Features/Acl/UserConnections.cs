using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Server.Features.Acl;

internal static class UserConnections
{
    public const string NoKeys = "NOPERM this user has no permissions to access one of the keys used as arguments";

    /// <summary>Signs in with the password that the tests give all users.</summary>
    public static TestConnection As(this TestConnection connection, string user)
    {
        connection.Do($"AUTH {user} s3cret");
        return connection;
    }

    public static string Text(this TestConnection connection, string line) => connection.Ask(line).ToString();

    /// <summary>Sends requests that have to succeed.</summary>
    public static void Do(this TestConnection connection, params string[] lines) =>
        Assert.All(connection.AskAll([.. lines.Select(CommandRunner.Words)]), reply => Assert.False(reply.IsError, reply.ToString()));
}
