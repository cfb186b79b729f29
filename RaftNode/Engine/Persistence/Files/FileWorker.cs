using System.Collections.Concurrent;

namespace RaftNode.Persistence.Files;

/// <summary>Runs slow file operations, such as fsync, close, and delete, in order on a background thread.</summary>
internal sealed class FileWorker : IDisposable
{
    /// <summary>
    /// The capacity of the job queue. The queue normally holds one fsync and the few deletions that follow an AOF rewrite.
    /// </summary>
    private const int MaxJobs = 1024;

    private readonly BlockingCollection<Action> _jobs = new(MaxJobs);
    private readonly Thread _thread;

    public FileWorker()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "files" };
        _thread.UnsafeStart();
    }

    /// <summary>Queues a job. The job must not throw.</summary>
    public void Post(Action job) => _jobs.Add(job);

    /// <summary>Waits for all queued jobs to complete and stops the thread.</summary>
    public void Dispose()
    {
        _jobs.CompleteAdding();
        _thread.Join();
        _jobs.Dispose();
    }

    private void Run()
    {
        foreach (var job in _jobs.GetConsumingEnumerable())
        {
            job();
        }
    }
}
