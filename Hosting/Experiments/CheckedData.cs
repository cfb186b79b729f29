namespace RedisTopologies.Hosting.Experiments;

/// <summary>Describes how the data that was read back differs from the writes.</summary>
/// <param name="IsMissingWrites">Whether an acknowledged write or existing data is absent.</param>
/// <param name="Violations">Descriptions of the lost, duplicated and unexpected data.</param>
internal sealed record DataComparison(bool IsMissingWrites, IReadOnlyList<string> Violations);

/// <summary>Defines the data that a check writes, which is either a list of IDs or a counter.</summary>
/// <param name="Read">Reads the data through the app.</param>
/// <param name="AreEqual">Compares the results of two reads.</param>
/// <param name="GetFirstId">Returns the first ID to write, given the existing data.</param>
/// <param name="Compare">Compares the writes with the data before and after them.</param>
internal sealed record CheckedData<T>(
    Func<Task<T>> Read, Func<T, T, bool> AreEqual, Func<T, int> GetFirstId, Func<WriteReport, T, T, DataComparison> Compare);
