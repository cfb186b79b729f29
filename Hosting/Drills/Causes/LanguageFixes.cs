namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Provides the advice that depends on an app's language. It has no code, because code is tested with a specific client.</summary>
internal static class LanguageFixes
{
    private static readonly FixTable General = new();

    public static FixTable DotNet { get; } = new()
    {
        Exits = new(
            "In .NET, catch Redis errors inside each background loop, and retry after a delay. An exception that leaves a "
            + "BackgroundService stops the host."),
        GivesUpAtStartup = new(
            "In .NET, retry until Redis is back. Don't cache a failed connection attempt in a Lazy<T>, a task, or a static constructor."),
    };

    public static FixTable Node { get; } = new()
    {
        Exits = new(
            "In Node.js, handle the error event of each client, queue, and worker, and catch the rejection of each command. Avoid a "
            + "process-wide unhandledRejection handler, which also hides unrelated bugs."),
        GivesUpAtStartup = new(
            "In Node.js, use a retry strategy that never gives up, and don't cache the promise of a failed connection attempt."),
    };

    private static FixTable Python { get; } = new()
    {
        StaysOnReplica = new(
            "In Python, disconnect redis-py's connection pool each time a command raises ReadOnlyError. Once isn't enough, because the "
            + "address can lead to the old primary for a while. A client that only publishes must also delete an unused key regularly."),
        IgnoresSilence = new(
            "In Python, set redis-py's socket_timeout higher than your longest blocking command. For subscribers, set socket_keepalive "
            + "instead, with a short idle time in socket_keepalive_options. A Celery or RQ worker can hang despite a timeout, so also "
            + "restart it when it stops completing jobs."),
        MissingScript = new("In Python, use redis-py's register_script instead of evalsha. It loads the script again after NOSCRIPT."),
        LostSubscription = new(
            "In Python, catch redis.RedisError around the loop that reads messages, and subscribe again. If the subscription belongs to "
            + "Celery or RQ, upgrade the framework, or restart the worker when it stops responding."),
        Exits = ExitsInWorker("Python", "catch redis.RedisError", "Celery or RQ"),
        Unknown = UnknownInWorker("Python", "Celery or RQ"),
    };

    private static FixTable Ruby { get; } = new()
    {
        LostSubscription = new("In Ruby, subscribe raises an error when its connection is lost. Rescue the error, and subscribe again."),
        Exits = ExitsInWorker("Ruby", "rescue Redis errors", "Sidekiq or Resque"),
        Unknown = UnknownInWorker("Ruby", "Sidekiq or Resque"),
    };

    private static FixTable Java { get; } = new()
    {
        IgnoresSilence = new(
            "In Java, enable TCP keepalive with a short idle time. With Lettuce, also set a TCP user timeout in SocketOptions, because "
            + "a command timeout doesn't close the connection. With Jedis, set a blocking socket timeout above your longest wait."),
        LostSubscription = new("In Java, subscribe again after a connection is lost. With Jedis, call subscribe in a retry loop."),
        Exits = new("In Java, catch the client's exceptions inside each background loop, and retry after a delay."),
        GivesUpAtStartup = new("In Java, retry until Redis is back. Don't connect in a static initializer, which runs only once."),
    };

    private static FixTable Go { get; } = new()
    {
        MissingScript = new("In Go, use go-redis's Script.Run instead of EvalSha. It sends the script's text after NOSCRIPT."),
        Exits = new("In Go, log a Redis error and retry after a delay, instead of calling panic or log.Fatal."),
        GivesUpAtStartup = new("In Go, retry until Redis is back. Don't connect in a sync.Once, which doesn't run again after a failure."),
    };

    public static FixTable For(AppLanguage language) => language switch
    {
        AppLanguage.DotNet => DotNet,
        AppLanguage.Node => Node,
        AppLanguage.Python => Python,
        AppLanguage.Ruby => Ruby,
        AppLanguage.Java => Java,
        AppLanguage.Go => Go,
        _ => General,
    };

    private static Fix ExitsInWorker(string language, string handleErrors, string frameworks) => new(
        $"In {language}, {handleErrors} inside each loop of your own, and retry after a delay. The loop of a {frameworks} worker isn't "
        + "your code, so run the worker under a supervisor that restarts it, and accept this finding.");

    private static Fix UnknownInWorker(string language, string frameworks) => new(
        $"{General.Unknown.Advice} In {language}, the loop of a {frameworks} worker isn't your code, so upgrade the framework, or restart "
        + "the worker when it stops completing jobs.");
}
