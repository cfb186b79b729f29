using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>
/// Represents a multi-key command that is split into one command per hash slot (the <c>request_policy:multi_shard</c> command tip). MSETNX
/// and MSETEX aren't split because they must set all keys or none.
/// </summary>
/// <param name="Name">The command name.</param>
/// <param name="Parts">The command for each slot.</param>
internal sealed record SplitCommand(string Name, IReadOnlyList<SplitCommand.Part> Parts)
{
    public bool IsWrite => Name is "DEL" or "MSET" or "UNLINK";

    /// <summary>Splits a command by hash slot, or returns null if the command can't be split.</summary>
    public static SplitCommand? TryCreate(RedisCommand command) => command.Name switch
    {
        "DEL" or "EXISTS" or "MGET" or "TOUCH" or "UNLINK" => Split(command, argumentsPerKey: 1),
        "MSET" when command.ArgumentCount % 2 == 0 => Split(command, argumentsPerKey: 2),
        _ => null,
    };

    /// <summary>Combines the per-slot replies into the reply that a single server would have returned.</summary>
    public RespValue Combine(IReadOnlyList<RespValue> replies) => Name switch
    {
        "MSET" => replies[0],
        "MGET" => RespValue.Aggregate(RespType.Array, [.. Parts
            .SelectMany((part, index) => part.Positions.Zip(replies[index].AsArray(), (position, value) => (position, value)))
            .OrderBy(key => key.position)
            .Select(key => key.value)]),
        _ => RespValue.Integer(replies.Sum(reply => reply.AsInt64())),
    };

    private static SplitCommand Split(RedisCommand command, int argumentsPerKey)
    {
        var reader = command.Arguments;
        var arguments = new byte[command.ArgumentCount][];
        for (var index = 0; index < arguments.Length; index++)
        {
            arguments[index] = reader.Read().ToArray();
        }

        var parts = arguments.Chunk(argumentsPerKey).Index().GroupBy(key => HashSlot.Of(key.Item[0])).Select(slot => new Part(
            slot.Key, RedisCommand.Create(command.Name, [.. slot.SelectMany(key => key.Item)]), [.. slot.Select(key => key.Index)]));
        return new(command.Name, [.. parts]);
    }

    /// <summary>Represents the command for one slot, along with the positions of its keys in the original command.</summary>
    internal sealed record Part(int Slot, RedisCommand Command, IReadOnlyList<int> Positions);
}
