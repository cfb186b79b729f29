using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>Deletes the group's objects that the retained moments do not need, once for each listing of the store.</summary>
internal sealed class Retention(CopyContext context, LogCopier log)
{
    /// <summary>A longer delay of the log is a stopped group or a clock that has jumped. Neither may age the whole backup away.</summary>
    private const long LongestDelay = TimeSpan.MillisecondsPerHour;

    private Catalog? _judged;

    public Job Job { get; } = new(context.Failed);

    public void Step(long now)
    {
        if (!Job.TryFinish(now) || log is not { IsFresh: true, Catalog: { } catalog } || catalog == _judged)
        {
            return;
        }

        (_judged, Job.Problem) = (catalog, null);
        var oldest = catalog.TimeBeforeEnd(context.Settings.Retention, longestStep: context.Settings.Interval + LongestDelay);
        if (catalog.NeedlessFrom(oldest) is [_, ..] needless)
        {
            Job.Begin(async () =>
            {
                foreach (var old in needless)
                {
                    await context.Archive.DeleteAsync(old.NameIn(context.Group));
                }

                return log.Refresh;
            });
        }
    }
}
