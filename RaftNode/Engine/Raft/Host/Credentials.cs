namespace RaftNode.Raft.Host;

/// <summary>The user and password with which a member signs in at the client port of another one.</summary>
internal readonly record struct Credentials(string User, string Password)
{
    public const string DefaultUser = "default";

    /// <summary>Leaves the password out.</summary>
    public override string ToString() => User;
}
