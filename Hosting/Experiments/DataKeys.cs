namespace RedisTopologies.Hosting.Experiments;

/// <summary>Distinguishes the keys that hold the data of a check from those that an app uses for every request.</summary>
internal static class DataKeys
{
    /// <summary>Returns the keys that can hold the data, or null if there are none, and whether the result is reliable.</summary>
    /// <param name="writes">The commands that ran while the data was stored.</param>
    /// <param name="reads">The commands that ran during each of several reads of unchanged data.</param>
    public static (HashSet<string>? Keys, bool IsCertain) Identify(
        IEnumerable<ObservedCommand> writes, IReadOnlyList<IReadOnlyList<ObservedCommand>> reads)
    {
        IEnumerable<string> GetKeysOfEveryRead(KeyEffect effect) =>
            reads.Select(read => GetKeys(read, effect)).Aggregate((common, keys) => common.Intersect(keys));

        // A key that grows with every read, such as a rate limit, can't hold data that stays the same.
        var keys = GetKeys(writes, KeyEffect.Count, KeyEffect.Change).Except(GetKeysOfEveryRead(KeyEffect.Count)).ToHashSet();

        // A key that every read overwrites, such as a session, can hold the data. That is in doubt only if other keys are never read.
        var others = keys.Except(GetKeysOfEveryRead(KeyEffect.Change)).ToHashSet();
        var isCertain = others.Count == 0 || others.Count == keys.Count || reads.All(read => read.Any(command => command.MayRead(others)));
        return keys.Count > 0 ? (keys, isCertain) : (null, false);
    }

    private static IEnumerable<string> GetKeys(IEnumerable<ObservedCommand> commands, params KeyEffect[] effects) =>
        commands.Where(command => effects.Contains(command.Effect)).SelectMany(command => command.Keys);
}
