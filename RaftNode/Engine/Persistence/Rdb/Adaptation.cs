namespace RaftNode.Persistence.Rdb;

/// <summary>The ways in which loaded data differs from its file, in the words of the server's log. None of them loses an entry.</summary>
internal static class Adaptation
{
    public const string StreamLength = "A stream stated a wrong length, as streams of early Redis 5 do. Its entries were counted";
}
