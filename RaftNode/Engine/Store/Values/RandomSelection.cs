using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Provides methods for selecting distinct random elements from a collection.</summary>
internal static class RandomSelection
{
    /// <summary>
    /// The threshold for choosing an algorithm. If more than 1 in this many elements is requested, a single pass is faster than repeated
    /// random picks.
    /// </summary>
    private const int SinglePassDivisor = 3;

    /// <summary>
    /// Invokes an action for <paramref name="count"/> distinct elements chosen uniformly at random. The count must not exceed the size of
    /// the collection.
    /// </summary>
    public static void PickDistinct<TValue>(this TValue value, Random random, int count, ElementAction action)
        where TValue : struct, IElementValue<TValue>
    {
        if (count * (long)SinglePassDivisor > value.Count)
        {
            SelectInOnePass(value, random, count, action);
        }
        else
        {
            PickUntilDistinct(value, random, count, action);
        }
    }

    /// <summary>
    /// Selects elements in a single pass. Each element is chosen with a probability equal to the number still needed divided by the number
    /// remaining.
    /// </summary>
    private static void SelectInOnePass<TValue>(TValue value, Random random, int wanted, ElementAction action)
        where TValue : struct, IElementValue<TValue>
    {
        var left = value.Count;
        value.ForEach((name, content) =>
        {
            if (random.Next(left--) < wanted)
            {
                wanted--;
                action(name, content);
            }
        });
    }

    private static void PickUntilDistinct<TValue>(TValue value, Random random, int count, ElementAction action)
        where TValue : struct, IElementValue<TValue>
    {
        var picked = new HashSet<byte[]>(BytesComparer.Instance);
        while (picked.Count < count)
        {
            value.Pick(random, (name, content) =>
            {
                if (picked.Add(name.ToArray()))
                {
                    action(name, content);
                }
            });
        }
    }
}
