using System.Text.Json;
using Operations.Running;

if (args is [Worker.Command, var assignment])
{
    await new Worker(JsonSerializer.Deserialize<Assignment>(assignment)!).RunAsync();
    return 0;
}

if (Options.Parse(args, out var error) is not { } options)
{
    await Console.Error.WriteLineAsync($"{error} Run './test --suite=operations --help' to see the arguments.");
    return 2;
}

return await (options.Measures ? new BenchmarkRunner(options).RunAsync() : new Coordinator(options).RunAsync()) ? 0 : 1;
