// An app for the drill tests. The arguments select its background work, and 'fixed' applies the fixes that a drill suggests.
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (builder.Configuration["BACKEND"] is { } backend)
{
    // This front end reaches Redis only through another instance of the app.
    using var client = new HttpClient { BaseAddress = new(backend) };
    var site = builder.Build();
    site.MapGet("/", () => Results.Content("<a href=prices>Prices</a><a href=account>Account</a><form method=post></form>", "text/html"));
    site.MapGet("/prices", (HttpRequest request) => client.GetStringAsync($"/prices{request.QueryString}"));
    site.MapGet("/account", () => Results.Redirect("/login"));
    await site.RunAsync();
    return;
}

if (args.Contains("resilient"))
{
    builder.AddRedisResilience();
}

var isFixed = args.Contains("fixed");
var options = ConfigurationOptions.Parse(builder.Configuration.GetConnectionString("cache")!);
options.AbortOnConnectFail = !isFixed;
options.KeepAlive = args.Contains("impatient") ? 1 : options.KeepAlive;
options.AsyncTimeout = args.Contains("impatient") ? 1000 : options.AsyncTimeout;
var redis = await ConnectionMultiplexer.ConnectAsync(options);
if (isFixed)
{
    _ = redis.QuitOnReadOnlyAsync();
}

var database = redis.GetDatabase();
var app = builder.Build();
var name = builder.Configuration["NAME"] ?? "orders";
app.MapGet("/orders", async () =>
{
    var key = $"{name}:{Guid.NewGuid()}";
    await database.StringSetAsync(key, "secret-value", TimeSpan.FromMinutes(5));
    return (await database.StringGetAsync(key)).HasValue;
});
app.MapGet("/prices", async (HttpRequest request) => (await database.StringGetAsync($"prices{request.QueryString}")).HasValue
    || await database.StringSetAsync($"prices{request.QueryString}", "secret-value", TimeSpan.FromHours(1)));
app.MapPost("/ids/{id}", (int id) => database.ListRightPushAsync($"{name}:ids", id));
app.MapGet("/ids", async () => (await database.ListRangeAsync($"{name}:ids")).Select(id => (int)id));
app.MapGet("/quiet", () => "This doesn't use Redis.");

if (args.Contains("seeder"))
{
    await RepeatAsync(() => database.StringIncrementAsync($"{name}:rows"), count: 24);
    return;
}

if (args.Contains("late") || args.Contains("very-late"))
{
    // Simulate a slow startup: 6 seconds for 'late', and 20 seconds for 'very-late'.
    await RepeatAsync(() => database.PingAsync(), count: args.Contains("late") ? 24 : 80);
}

if (args.Contains("subscriber"))
{
    var channel = RedisChannel.Literal($"{name}:news");
    await redis.GetSubscriber().SubscribeAsync(channel, (_, _) => { }, CommandFlags.FireAndForget);
    _ = RepeatAsync(() => redis.GetSubscriber().PublishAsync(channel, "secret-value"));
}

if (args.Contains("backplane"))
{
    // Simulate an app that requires a login. Without a signed-in user, its only use of Redis is this subscription.
    await redis.GetSubscriber().SubscribeAsync(RedisChannel.Literal($"{name}:backplane"), (_, _) => { });
    app.MapGet("/", () => Results.Redirect("/login"));
}

if (args.Contains("consumer"))
{
    var (stream, hasGroup) = ($"{name}:stream", false);
    _ = RepeatAsync(async () =>
    {
        if (isFixed)
        {
            await database.ReadOrCreateGroupAsync(stream, "billing", "worker", count: 10);
            return;
        }

        _ = hasGroup || (hasGroup = true) && await database.StreamCreateConsumerGroupAsync(stream, "billing");
        await database.StreamReadGroupAsync(stream, "billing", "worker");
    });
    await database.StringSetAsync($"{name}:settings", "secret-value", flags: CommandFlags.FireAndForget);
}

if (args.Contains("payments"))
{
    // Each job and each refund is appended to a file, which stands for the app's database.
    var ledger = builder.Configuration["LEDGER"]!;
    app.MapGet("/", () => Results.Content("<a href=prices>Prices</a><a href=orders/1/refund>Refund</a>", "text/html"));
    app.MapGet("/orders/{id}/refund", (int id) => File.AppendAllTextAsync(ledger, $"refund {id}\n"));
    _ = RepeatAsync(async () =>
    {
        if (await database.ListLeftPopAsync("payments") is { HasValue: true } job)
        {
            await File.AppendAllTextAsync(ledger, $"pay {job}\n");
            await database.StringIncrementAsync("paid");
        }
    });
}

if (args.Contains("fragile"))
{
    // The first error ends this loop without a trace.
    _ = RepeatAsync(() => database.StringIncrementAsync($"{name}:beats"), survivesErrors: false);
}

if (args.Contains("warmup"))
{
    // This job finishes by itself, shortly after the baseline.
    _ = RepeatAsync(() => database.HashSetAsync($"{name}:catalog", "item", "secret-value"), count: 32);
}

await app.RunAsync(args.Contains("unreachable") ? "http://127.0.0.1:0" : null);

static async Task RepeatAsync(Func<Task> work, bool survivesErrors = true, int count = int.MaxValue)
{
    using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
    for (; count > 0 && await timer.WaitForNextTickAsync(); count--)
    {
        try
        {
            await work();
        }
        catch (Exception failure) when (survivesErrors)
        {
            await Console.Error.WriteLineAsync($"{failure.GetType().Name}: {failure.Message}");
        }
    }
}
