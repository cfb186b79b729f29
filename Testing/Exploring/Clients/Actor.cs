using System.Collections.Concurrent;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Describes a call to <see cref="ExplorerRun.AccessAsync"/> that is waiting for its turn.</summary>
internal sealed record Access(string State, string? Site)
{
    public TaskCompletionSource Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>Runs one operation of a race, and tracks the threads that are executing its code.</summary>
/// <param name="index">The position of the actor in the race.</param>
/// <param name="body">The operation, or null if the actor represents the message handlers of a client.</param>
/// <param name="wake">Tells the scheduler that the actor's state has changed.</param>
internal sealed class Actor(int index, Func<Task>? body, Action wake)
{
    /// <summary>
    /// The name of the reader thread of StackExchange.Redis 3. It can inherit an actor's execution context, but never runs the actor's
    /// code.
    /// </summary>
    private const string ReaderThread = "SE.Redis Sync Reader";

    private static readonly AsyncLocal<Actor?> Ambient = new(OnContextChanged);

    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly ConcurrentDictionary<Thread, bool> _threads = new(concurrencyLevel: 1, capacity: 3);
    private volatile bool _isFinished = body is null;
    private volatile bool _isWatched;
    private volatile bool _hasReturnedTask;

    /// <summary>Gets the current actor. The value flows to the tasks that the actor starts.</summary>
    public static Actor? Current => Ambient.Value;

    public int Index => index;

    public string Name => Choice.GetActorName(index);

    public bool IsHandler => body is null;

    /// <summary>Gets or sets the number of commands that the server has run for the actor.</summary>
    public int Steps { get; set; }

    public ConcurrentQueue<Access> Accesses { get; } = [];

    public bool IsFinished => _isFinished;

    /// <summary>Gets the exception that ended the actor, or null if it's running or has returned.</summary>
    public Exception? Exception { get; private set; }

    /// <summary>Gets a value indicating whether a thread is executing the actor's code, and isn't waiting.</summary>
    public bool IsRunning => _threads.Any(thread => !thread.Key.ThreadState.HasFlag(ThreadState.WaitSleepJoin));

    /// <summary>Gets or sets a value indicating whether the actor has crashed or hung. A stopped actor is no longer scheduled.</summary>
    public bool IsStopped { get; set; }

    public bool IsOver => IsFinished || IsStopped;

    /// <summary>Gets or sets a value indicating whether the actor is waiting for something other than Redis, such as a timer.</summary>
    public bool IsStalled { get; set; }

    /// <summary>Gets or sets the faults that have affected the actor's own commands.</summary>
    public ExplorerFaults Faults { get; set; }

    /// <summary>Gets or sets the last line of the user's code that is known to have made a call.</summary>
    public string? LastLine { get; set; }

    /// <summary>Gets or sets a value indicating whether to wake the scheduler when a thread stops executing the actor's code.</summary>
    public bool IsWatched { get => _isWatched; set => _isWatched = value; }

    /// <summary>
    /// Gets a value indicating whether the operation's delegate has returned. This is false while it makes a synchronous call.
    /// </summary>
    public bool HasReturnedTask => _hasReturnedTask || IsHandler;

    /// <summary>Starts the actor.</summary>
    /// <param name="needsThread">Whether to use a new thread, because a synchronous library can keep state in its thread.</param>
    public void Start(bool needsThread)
    {
        void Enter(object? state) => ExecutionContext.Run(_context ?? ExecutionContext.Capture()!, _ => _ = RunAsync(), state);
        if (needsThread)
        {
            new Thread(Enter) { IsBackground = true, Name = $"Explorer actor {Name}" }.UnsafeStart();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(Enter, state: null);
        }
    }

    private static void OnContextChanged(AsyncLocalValueChangedArgs<Actor?> change)
    {
        if (Thread.CurrentThread.Name != ReaderThread)
        {
            change.CurrentValue?._threads.TryAdd(Thread.CurrentThread, value: true);
        }

        change.PreviousValue?.Leave();
    }

    private void Leave()
    {
        _threads.TryRemove(Thread.CurrentThread, out _);
        if (_isWatched || _isFinished)
        {
            wake();
        }
    }

    private async Task RunAsync()
    {
        Ambient.Value = this;
        try
        {
            var task = body!();
            _hasReturnedTask = true;
            await task.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Exception = failure;
        }

        _isFinished = true;
    }
}
