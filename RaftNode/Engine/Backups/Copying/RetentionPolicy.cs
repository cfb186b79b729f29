using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>Lists the expired backup objects, and the objects that must be verified before the expired ones are deleted.</summary>
/// <param name="Expired">The objects to delete, in order.</param>
/// <param name="Required">The objects needed to restore the oldest retained point in time.</param>
internal sealed record RetentionPlan(IReadOnlyList<BackupObject> Expired, IReadOnlyList<BackupObject> Required)
{
    public static RetentionPlan None { get; } = new([], []);
}

/// <summary>
/// Deletes backup objects that are no longer needed to restore any time within the retention period. The <see cref="BackupVerifier"/>
/// decides when deletion is safe.
/// </summary>
internal sealed class RetentionPolicy(BackupContext context, LogCopier log, IntegrityTracker integrity)
{
    /// <summary>
    /// The maximum time by which a late log upload can extend the interval that counts toward the retention period, in milliseconds. A
    /// longer delay means that the group was stopped or the clock jumped, and neither should cause the entire backup to expire.
    /// </summary>
    private const long MaxDelay = TimeSpan.MillisecondsPerHour;

    /// <summary>Indicates that a deletion just failed, so the listing that follows must not trigger an immediate retry.</summary>
    private bool _skipsListing;

    public BackupJob Job { get; } = new(context.Failed);

    public RetentionPlan Plan(BackupCatalog catalog)
    {
        if (_skipsListing)
        {
            _skipsListing = false;
            return RetentionPlan.None;
        }

        var oldest = catalog.TimeBeforeEnd(context.Settings.Retention, maxStep: context.Settings.Interval + MaxDelay);
        if (catalog.GetExpired(oldest) is [_, ..] expired)
        {
            return new RetentionPlan(expired, [.. catalog.GetRestoreChain(catalog.FindBase(oldest)!, oldest)]);
        }

        Job.Error = null;
        return RetentionPlan.None;
    }

    public void Delete(RetentionPlan plan)
    {
        if (plan.Expired.Count == 0)
        {
            return;
        }

        integrity.ExpiredIndex = plan.Expired.OfType<LogRange>().Select(range => range.Last).Append(integrity.ExpiredIndex).Max();
        Job.Begin(async () =>
        {
            var error = await TryDeleteAsync(plan.Expired);
            return () =>
            {
                log.Refresh();
                (Job.Error, _skipsListing) = (error, error is not null);
                if (error is not null)
                {
                    context.Failed();
                }
            };
        });
    }

    /// <summary>Deletes the expired objects. Returns the error that stopped the deletion, or null on success.</summary>
    private async Task<string?> TryDeleteAsync(IReadOnlyList<BackupObject> expired)
    {
        try
        {
            foreach (var old in expired)
            {
                await context.Archive.DeleteAsync(old.GetName(context.Group));
            }

            return null;
        }
        catch (BackupException error)
        {
            return error.Message;
        }
    }
}
