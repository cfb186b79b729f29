using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>Deletes the group's objects that the retained moments do not need, once for each listing of the store.</summary>
internal sealed class Retention(CopyContext context, LogCopier log)
{
    private Catalog? _judged;

    public Job Job { get; } = new(context.Failed);

    public void Step(long now)
    {
        if (!Job.TryFinish(now) || log is not { IsFresh: true, Catalog: { LastRun: { } run } catalog } || catalog == _judged)
        {
            return;
        }

        (_judged, Job.Problem) = (catalog, null);
        if (catalog.NeedlessFrom(run.Time - context.Settings.Retention) is [_, ..] needless)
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
