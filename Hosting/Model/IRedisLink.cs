namespace RedisTopologies.Hosting.Model;

/// <summary>Links a topology to the <see cref="RedisResource"/> that represents it.</summary>
internal interface IRedisLink
{
    /// <summary>Gets a value indicating whether the AppHost added the resource, rather than getting it from <c>AsRedis</c>.</summary>
    bool IsReplaced { get; }

    /// <summary>Copies the settings that have changed on the resource to the topology.</summary>
    void CopySettings();
}
