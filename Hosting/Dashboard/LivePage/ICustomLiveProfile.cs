namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Implemented by a topology resource that has its own wording and node details on the live page.</summary>
internal interface ICustomLiveProfile
{
    LiveProfile LiveProfile { get; }
}
