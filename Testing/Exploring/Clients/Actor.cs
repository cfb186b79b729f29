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
/// <param name="proxy">The proxy of the actor's run.</param>
internal sealed class Actor(int index, Func<Task>? body, Proxy proxy)
{
    /// <summary>
    /// The name of the reader thread of StackExchange.Redis 3. It can inherit an actor's execution context, but never runs the actor's
    /// code.
    /// </summary>
    private const string ReaderThread = "SE.Redis Sync Reader";

    private static readonly AsyncLocal<Actor?> Ambient = new(OnContextChanged);
    private static readonly ConcurrentDictionary<Actor, bool> Started = [];

    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly ConcurrentDictionary<Thread, bool> _threads = new(concurrencyLevel: 1, capacity: 3);
    private volatile bool _isFinished = body is null;
    private volatile bool _isWatched;
    private volatile bool _hasReturnedTask;
    private volatile bool _hasRunSinceStall;
    private int _calls;

    /// <summary>Gets the current actor. The value flows to the tasks that the actor starts.</summary>
    public static Actor? Current => Ambient.Value is { } actor && Thread.CurrentThread.Name != ReaderThread ? actor : null;

    /// <summary>Gets the actors of all current runs in the process.</summary>
    public static IEnumerable<Actor> Racing => Started.Select(pair => pair.Key);

    /// <summary>Gets a value that identifies the actor in an HTTP request.</summary>
    public string Id { get; } = $"{Guid.NewGuid()}";

    public Proxy Proxy => proxy;

    public RealTimers RealTimers { get; } = new();

    /// <summary>Gets or sets a value indicating whether to start on a new thread. A synchronous library can keep state there.</summary>
    public bool NeedsThread { get; set; }

    public bool HasStarted { get; private set; } = body is null;

    public int Index => index;

    public string Name => Choice.GetActorName(index);

    public bool IsHandler => body is null;

    /// <summary>Gets or sets the number of commands that the server has run for the actor.</summary>
    public int Steps { get; set; }

    /// <summary>Gets the commands that the actor has created since its last call, which are those of a batch.</summary>
    public ConcurrentQueue<Call> Batch { get; } = [];

    public ConcurrentQueue<Access> Accesses { get; } = [];

    public bool IsFinished => _isFinished;

    /// <summary>Gets the exception that ended the actor, or null if it's running or has returned.</summary>
    public Exception? Exception { get; private set; }

    /// <summary>Gets a value indicating whether a thread is executing the actor's code, and isn't waiting.</summary>
    public bool IsExecuting => _threads.Any(thread => !thread.Key.ThreadState.HasFlag(ThreadState.WaitSleepJoin));

    /// <summary>Gets a value indicating whether the actor is executing code, or has a call that is about to send its command.</summary>
    public bool IsRunning => Volatile.Read(ref _calls) > 0 || IsExecuting;

    /// <summary>Gets a value indicating whether the actor has crashed or hung. A stopped actor is no longer scheduled.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Gets a value indicating whether the actor was stopped before its caller received a result.</summary>
    public bool IsInterrupted { get; private set; }

    public bool IsOver => IsFinished || IsStopped;

    /// <summary>Gets or sets a value indicating whether the actor is waiting for something other than Redis, such as a timer.</summary>
    public bool IsStalled { get; set; }

    /// <summary>Gets a value indicating whether a stalled actor has run again, or has a blocked thread that may be waking up.</summary>
    public bool MayHaveResumed => _hasRunSinceStall || HasThreads;

    public bool HasThreads => !_threads.IsEmpty;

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

    /// <summary>Removes the current execution context from its actor, until <see cref="Enter"/> is called.</summary>
    public static void Exit()
    {
        Ambient.Value = null;
        PoolWork.Exit();
    }

    public void Start()
    {
        HasStarted = Started[this] = true;
        void Run(object? state) => ExecutionContext.Run(_context ?? ExecutionContext.Capture()!, _ => _ = RunAsync(), state);

        // Count the start as a call, so that the actor is running before its thread is.
        CountCalls(1);
        if (NeedsThread)
        {
            new Thread(Run) { IsBackground = true, Name = $"Explorer actor {Name}" }.UnsafeStart();
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(Run, state: null);
        }
    }

    /// <summary>Makes the current execution context belong to the actor.</summary>
    public void Enter()
    {
        proxy.Pool.Enter();
        Ambient.Value = this;
    }

    /// <summary>Changes the number of calls that are in progress and aren't waiting for their turn.</summary>
    public void CountCalls(int change) => Interlocked.Add(ref _calls, change);

    public void Stall()
    {
        (IsStalled, _hasRunSinceStall) = (true, false);
        RealTimers.Mark();
    }

    /// <summary>Stops scheduling the actor.</summary>
    /// <param name="isBystander">Whether another actor in the same process crashed. If this one has finished, it keeps its result.</param>
    public void Stop(bool isBystander) => (IsStopped, IsInterrupted) = (true, IsInterrupted || !isBystander || !IsFinished);

    /// <summary>Removes the actor from <see cref="Racing"/>.</summary>
    public void Retire() => Started.TryRemove(this, out _);

    private static void OnContextChanged(AsyncLocalValueChangedArgs<Actor?> change)
    {
        if (Thread.CurrentThread.Name != ReaderThread)
        {
            change.CurrentValue?._threads.TryAdd(Thread.CurrentThread, value: true);
            change.CurrentValue?._hasRunSinceStall = true;
        }

        change.PreviousValue?.Leave();
    }

    private void Leave()
    {
        _threads.TryRemove(Thread.CurrentThread, out _);
        if (_isWatched || _isFinished)
        {
            proxy.Wake();
        }
    }

    private async Task RunAsync()
    {
        Enter();
        CountCalls(-1);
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
