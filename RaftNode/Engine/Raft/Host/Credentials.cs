namespace RaftNode.Raft.Host;

/// <summary>The user name and password that a node uses to authenticate on the client port of another node.</summary>
internal readonly record struct Credentials(string User, string Password)
{
    public const string DefaultUser = "default";

    /// <summary>Returns only the user name, so that the password doesn't appear in logs.</summary>
    public override string ToString() => User;
}
