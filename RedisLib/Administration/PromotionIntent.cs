namespace RedisLib.Administration;

/// <summary>Describes a promotion that is about to happen.</summary>
/// <param name="OldMaster">The master that is being replaced.</param>
/// <param name="NewMaster">The replica that is about to be promoted.</param>
/// <param name="Epoch">
/// The sentinels' configuration epoch before the promotion, or 0 if there are no sentinels. A sentinel's configuration is newer than this
/// intent only if it has a higher epoch.
/// </param>
internal sealed record PromotionIntent(RedisEndpoint OldMaster, RedisEndpoint NewMaster, long Epoch);
