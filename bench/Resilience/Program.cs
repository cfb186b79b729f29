using System.Diagnostics;
using Resilience.Bench;
using Resilience.Bench.App;
using StackExchange.Redis;

if (args is ["app", .. var appArguments])
{
    await MeasuredApp.RunAsync(appArguments);
    return 0;
}

if (Settings.Parse(args) is not { } settings)
{
    await Console.Error.WriteLineAsync(Settings.Usage);
    return 2;
}

var version = FileVersionInfo.GetVersionInfo(typeof(ConnectionMultiplexer).Assembly.Location).ProductVersion!.Split('+')[0];
Console.WriteLine($"StackExchange.Redis {version}, {Environment.ProcessorCount} cores\n");
for (var i = 0; settings.IsBusy && i < Environment.ProcessorCount; i++)
{
    new Thread(Spin) { IsBackground = true }.Start();
}

await settings.Benchmark(settings);
return 0;

static void Spin()
{
    while (true)
    {
        Thread.SpinWait(1000);
    }
}
