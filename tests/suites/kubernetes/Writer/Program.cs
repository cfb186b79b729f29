// Writes to a topology and verifies the writes afterward. The connection settings come from the same variables as in a published app.
//   Writer write TOPOLOGY LEDGER    writes until SIGTERM, and appends every attempt to the ledger file
//   Writer verify TOPOLOGY LEDGER   prints the number of acknowledged, failed, lost and duplicated writes, and the longest pause
//   Writer fill TOPOLOGY MEGABYTES  writes large values, and prints how many megabytes were accepted and the first error
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Configuration;
using RedisLib;
using Writer;

if (args is not [("write" or "verify" or "fill") and var command, var topology, var argument])
{
    await Console.Error.WriteLineAsync("Usage: Writer write|verify TOPOLOGY LEDGER, or Writer fill TOPOLOGY MEGABYTES");
    return 2;
}

using var stopping = new CancellationTokenSource();
using var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
{
    context.Cancel = command == "write";
    stopping.Cancel();
});
var options = RedisSettings.Read(new ConfigurationBuilder().AddEnvironmentVariables().Build(), topology);

// Filling saturates a small machine, and must end with the server's error instead of a timeout.
options = command == "fill" ? options with { CommandTimeout = TimeSpan.FromSeconds(10) } : options;
await using var redis = RedisConnection.Create(options with { ReadFrom = ReadPreference.Master });
try
{
    await (command switch
    {
        "write" => Workload.WriteAsync(redis, argument, stopping.Token),
        "verify" => Verification.RunAsync(redis, argument),
        _ => Workload.FillAsync(redis, int.Parse(argument, CultureInfo.InvariantCulture)),
    });
    return 0;
}
catch (RedisException exception)
{
    await Console.Error.WriteLineAsync(exception.Message);
    return 1;
}
