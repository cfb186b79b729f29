using Chaos;

return await new ChaosCommand(args).RunAsync();
