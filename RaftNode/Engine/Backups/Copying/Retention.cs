using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>Objects that have expired, and the objects that must be verified before those are deleted.</summary>
/// <param name="Expired">The objects to delete, in order.</param>
/// <param name="Required">The objects that restore the oldest retained moment.</param>
internal sealed record RetentionPlan(IReadOnlyList<BackupObject> Expired, IReadOnlyList<BackupObject> Required)
{
    public static RetentionPlan None { get; } = new([], []);
}

/// <summary>Deletes the objects that no retained moment needs. The <see cref="Verifier"/> decides when that is safe.</summary>
internal sealed class Retention(CopyContext context, LogCopier log, Integrity integrity)
{
    /// <summary>A longer delay of the log is a stopped group or a clock that has jumped. Neither may age the whole backup away.</summary>
    private const long LongestDelay = TimeSpan.MillisecondsPerHour;

    /// <summary>Whether a deletion has just failed. The listing that follows it must not start another attempt at once.</summary>
    private bool _skipsListing;

    public Job Job { get; } = new(context.Failed);

    public RetentionPlan Plan(Catalog catalog)
    {
        if (_skipsListing)
        {
            _skipsListing = false;
            return RetentionPlan.None;
        }

        var oldest = catalog.TimeBeforeEnd(context.Settings.Retention, longestStep: context.Settings.Interval + LongestDelay);
        if (catalog.NeedlessFrom(oldest) is [_, ..] expired)
        {
            return new RetentionPlan(expired, [.. catalog.ChainOf(catalog.BaseAt(oldest)!, oldest)]);
        }

        Job.Problem = null;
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
            var problem = await TryDeleteAsync(plan.Expired);
            return () =>
            {
                log.Refresh();
                (Job.Problem, _skipsListing) = (problem, problem is not null);
                if (problem is not null)
                {
                    context.Failed();
                }
            };
        });
    }

    /// <summary>Returns the error that stopped the deletion, or null.</summary>
    private async Task<string?> TryDeleteAsync(IReadOnlyList<BackupObject> expired)
    {
        try
        {
            foreach (var old in expired)
            {
                await context.Archive.DeleteAsync(old.NameIn(context.Group));
            }

            return null;
        }
        catch (BackupException problem)
        {
            return problem.Message;
        }
    }
}
