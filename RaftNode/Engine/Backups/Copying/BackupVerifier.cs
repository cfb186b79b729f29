using RaftNode.Backups.Layout;

namespace RaftNode.Backups.Copying;

/// <summary>Verifies backup objects by downloading them after each listing.</summary>
/// <remarks>
/// It checks new or changed objects, the objects that the retention policy depends on, and a sample of the objects needed to restore the
/// latest state. Expired objects are deleted only after all of these were found intact.
/// </remarks>
internal sealed class BackupVerifier(BackupContext context, LogCopier log, IntegrityTracker integrity, RetentionPolicy retention)
{
    /// <summary>
    /// The approximate number of bytes sampled per verification. Sampling detects corruption that a listing doesn't show, and successive
    /// samples rotate through the objects.
    /// </summary>
    private const long SampleBytes = 32 << 20;
    private const int SampleObjects = 128;

    /// <summary>
    /// The number of consecutive failed reads after which an object is considered corrupt. Each read must follow a successful listing.
    /// </summary>
    private const int ReadAttempts = 3;

    private BackupCatalog? _checked;
    private (BackupObject? Object, int Count) _failedReads;
    private int _sampleStart;
    private volatile bool _isStopped;

    public BackupJob Job { get; } = new(context.Failed);

    /// <summary>Gets the time of the most recent listing for which verification confirmed that the backup can be restored.</summary>
    public long VerifiedAt { get; private set; }

    public void Step(long now)
    {
        // Wait for any deletion to finish, because an object that is being deleted would be reported as lost.
        if (!Job.TryFinish(now) || !retention.Job.TryFinish(now)
            || integrity.IsPaused || log is not { IsFresh: true, Catalog: { } catalog })
        {
            return;
        }

        var isRepaired = integrity.IsRepaired(catalog) && log.FillableHole is null;
        if (catalog != _checked)
        {
            Begin(catalog, isRepaired);
        }
        else if (isRepaired && integrity.Error is not null)
        {
            log.Refresh();
        }
    }

    /// <summary>Stops the verification in progress after the current object.</summary>
    public void Stop() => _isStopped = true;

    private void Begin(BackupCatalog catalog, bool isRepaired)
    {
        var (plan, findings, listedAt) = (isRepaired ? retention.Plan(catalog) : RetentionPlan.None, integrity.Findings, log.ListedAt);
        var pass = new Pass([.. catalog.Damaged]);

        // Verify the objects that the retention policy depends on last, so that they are read just before the deletion.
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

    /// <summary>
    /// Returns the next sample of objects to verify. The sample is drawn from the objects needed for the latest restore and from the
    /// corrupt objects, which may have been repaired.
    /// </summary>
    private BackupObject[] Sample(BackupCatalog catalog, BackupObject[] required)
    {
        var chain = catalog.Base is { } latest ? catalog.GetRestoreChain(latest, timestamp: null) : [];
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
                maxBytes -= await context.Archive.VerifyAsync(one.GetName(context.Group));
                pass.Read.Add((one, true));
            }
            catch (BackupException) when (pass.KnownDamage.Contains(one))
            {
                maxBytes -= BackupObject.TargetBytes;
                pass.Read.Add((one, false));
            }
            catch (BackupException error) when (error.IsCorruption)
            {
                pass.Damage[one] = error.Message;
                pass.Read.Add((one, false));
            }
            catch (BackupException error)
            {
                pass.Failure = (one, error.Message);
            }
        }
    }

    /// <summary>Records the results of a verification pass. Returns true if the pass read all of its objects.</summary>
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

        Job.Error = null;
        _failedReads = (pass.Failure?.Object, pass.Failure?.Object == _failedReads.Object ? _failedReads.Count + 1 : 1);
        if (pass.Failure is var (unreadable, error))
        {
            log.Refresh();
            if (_failedReads.Count >= ReadAttempts)
            {
                pass.Damage[unreadable] = error;
            }
            else
            {
                Job.Fail(error, integrity.Now);
            }
        }

        integrity.Report(catalog, pass.Damage);
        return pass.Failure is null;
    }

    /// <summary>Holds the results of one verification pass.</summary>
    private sealed record Pass(HashSet<BackupObject> KnownDamage)
    {
        public List<(BackupObject Object, bool IsIntact)> Read { get; } = [];

        /// <summary>Gets the newly detected corrupt objects, with the error for each object.</summary>
        public Dictionary<BackupObject, string> Damage { get; } = [];

        /// <summary>Gets or sets the read that ended the pass by failing for a reason other than corruption, or null.</summary>
        public (BackupObject Object, string Problem)? Failure { get; set; }
    }
}
