using RedisLib.Telemetry;

namespace RedisLib.Tests.Telemetry;

public sealed class OperationNamesTests
{
    [Theory]
    [InlineData("GET", "GET", 1)]
    [InlineData("PIPELINE GET", "GET GET", 2)]
    [InlineData("PIPELINE", "GET SET", 2)]
    [InlineData("MULTI INCR", "MULTI INCR INCR EXEC", 2)]
    [InlineData("MULTI", "MULTI INCR GET EXEC", 2)]
    [InlineData("MULTI", "MULTI EXEC", 0)]
    public void Batch_names_follow_the_OpenTelemetry_conventions_for_Redis(string name, string commands, int size)
    {
        Assert.Equal(
            name, OperationNames.GetName([.. commands.Split(' ').Select(command => RedisCommand.Create(command))], out var batchSize));
        Assert.Equal(size, batchSize);
    }
}
