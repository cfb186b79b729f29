using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Reads objects back after each listing: those that are new or changed, those that retention relies on, and a sample of those that the
/// latest restore needs. Retention deletes only after all of them were found intact.
/// </summary>
internal sealed class Verifier(CopyContext context, LogCopier log, Integrity integrity, Retention retention)
{
    /// <summary>The size of the sample, which finds corruption that a listing doesn't show. Successive samples rotate.</summary>
    private const long SampleBytes = 32 << 20;
    private const int SampleObjects = 128;

    /// <summary>An object counts as damaged after this many failed reads in a row, each preceded by a successful listing.</summary>
    private const int ReadAttempts = 3;

    private Catalog? _checked;
    private (BackupObject? Object, int Count) _failedReads;
    private int _sampleStart;
    private volatile bool _isStopped;

    public Job Job { get; } = new(context.Failed);

    /// <summary>The time of the latest listing whose verification found the backup restorable.</summary>
    public long VerifiedAt { get; private set; }

    public void Step(long now)
    {
        // An object that retention is deleting would look lost.
        if (!Job.TryFinish(now) || !retention.Job.TryFinish(now)
            || integrity.IsPausing || log is not { IsFresh: true, Catalog: { } catalog })
        {
            return;
        }

        var isRepaired = integrity.IsRepaired(catalog) && log.FillableHole is null;
        if (catalog != _checked)
        {
            Begin(catalog, isRepaired);
        }
        else if (isRepaired && integrity.Problem is not null)
        {
            log.Refresh();
        }
    }

    /// <summary>Ends a running verification after its current object.</summary>
    public void Stop() => _isStopped = true;

    private void Begin(Catalog catalog, bool isRepaired)
    {
        var (plan, findings, listedAt) = (isRepaired ? retention.Plan(catalog) : RetentionPlan.None, integrity.Findings, log.ListedAt);
        var pass = new Pass([.. catalog.Damaged]);

        // The objects that retention relies on come last, so that they are read shortly before the deletion.
        BackupObject[] required = [.. catalog.Objects.Where(integrity.Unverified.Contains).Except(plan.Required), .. plan.Required];
        var sample = Sample(catalog, required);
        _checked = catalog;
        Job.Begin(async () =>
        {
            await VerifyAsync(sample, SampleBytes, pass);
            var sampled = pass.Read.Count;
            await VerifyAsync(required, long.MaxValue, pass);
            return () =>
            {
                _sampleStart += sampled;
                if (Apply(pass) && isRepaired && findings == integrity.Findings && !_isStopped)
                {
                    VerifiedAt = listedAt;
                    integrity.Clear();
                    retention.Delete(plan);
                }
            };
        });
    }

    /// <summary>Returns the next part of the latest restore's objects and of the damaged ones, which may have been put right.</summary>
    private BackupObject[] Sample(Catalog catalog, BackupObject[] required)
    {
        var chain = catalog.Base is { } latest ? catalog.ChainOf(latest, moment: null) : [];
        var all = chain.Concat(catalog.Damaged).Except(required).ToList();
        _sampleStart %= Math.Max(1, all.Count);
        return [.. all.Skip(_sampleStart).Concat(all.Take(_sampleStart)).Take(SampleObjects)];
    }

    private async Task VerifyAsync(BackupObject[] objects, long maxBytes, Pass pass)
    {
        foreach (var one in objects.TakeWhile(_ => maxBytes > 0 && pass.Failure is null && !_isStopped))
        {
            try
            {
                maxBytes -= await context.Archive.VerifyAsync(one.NameIn(context.Group));
                pass.Read.Add((one, true));
            }
            catch (BackupException) when (pass.KnownDamage.Contains(one))
            {
                maxBytes -= BackupObject.FullBytes;
                pass.Read.Add((one, false));
            }
            catch (BackupException problem) when (problem.IsDamage)
            {
                pass.Damage[one] = problem.Message;
                pass.Read.Add((one, false));
            }
            catch (BackupException problem)
            {
                pass.Failure = (one, problem.Message);
            }
        }
    }

    /// <summary>Records the results of a pass, and returns whether it read all of its objects.</summary>
    private bool Apply(Pass pass)
    {
        var catalog = log.Catalog!;
        foreach (var (one, isIntact) in pass.Read)
        {
            integrity.Unverified.Remove(one);
            if (isIntact && pass.KnownDamage.Contains(one))
            {
                catalog.Add(one);
            }
        }

        Job.Problem = null;
        _failedReads = (pass.Failure?.Object, pass.Failure?.Object == _failedReads.Object ? _failedReads.Count + 1 : 1);
        if (pass.Failure is var (unreadable, problem))
        {
            log.Refresh();
            if (_failedReads.Count >= ReadAttempts)
            {
                pass.Damage[unreadable] = problem;
            }
            else
            {
                Job.Fail(problem, integrity.Now);
            }
        }

        integrity.Report(catalog, pass.Damage);
        return pass.Failure is null;
    }

    /// <summary>The results of one verification.</summary>
    private sealed record Pass(HashSet<BackupObject> KnownDamage)
    {
        public List<(BackupObject Object, bool IsIntact)> Read { get; } = [];

        /// <summary>The newly found damage, with the error of each object.</summary>
        public Dictionary<BackupObject, string> Damage { get; } = [];

        /// <summary>The read that failed without showing damage, and so ended the pass.</summary>
        public (BackupObject Object, string Problem)? Failure { get; set; }
    }
}
