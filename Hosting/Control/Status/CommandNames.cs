namespace RedisTopologies.Hosting.Control.Status;

/// <summary>Defines the names of the node commands that experiments and drills also run.</summary>
internal static class CommandNames
{
    public const string Kill = "kill";
    public const string Pause = "pause";
    public const string Resume = "resume";
}
