using RaftNode.Store.Tables;

namespace RaftNode.Store.Values;

/// <summary>Provides methods for selecting distinct random elements from a collection.</summary>
internal static class Selection
{
    /// <summary>
    /// The divisor of the threshold for choosing an algorithm. When more than a third of the elements are requested, a single pass is
    /// faster than repeated random picks.
    /// </summary>
    private const int DrawnPart = 3;

    /// <summary>
    /// Invokes an action for <paramref name="count"/> distinct elements chosen uniformly at random. The count must not exceed the size of
    /// the collection.
    /// </summary>
    public static void PickDifferent<TValue>(this TValue value, Random random, int count, ElementAction action)
        where TValue : struct, IElementValue<TValue>
    {
        if (count * (long)DrawnPart > value.Count)
        {
            LeaveSomeOut(value, random, count, action);
        }
        else
        {
            DrawUntilDifferent(value, random, count, action);
        }
    }

    /// <summary>
    /// Selects elements in a single pass. Each element is chosen with a probability equal to the number still needed divided by the number
    /// remaining.
    /// </summary>
    private static void LeaveSomeOut<TValue>(TValue value, Random random, int wanted, ElementAction action)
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

    private static void DrawUntilDifferent<TValue>(TValue value, Random random, int count, ElementAction action)
        where TValue : struct, IElementValue<TValue>
    {
        var drawn = new HashSet<byte[]>(BytesComparer.Instance);
        while (drawn.Count < count)
        {
            value.Pick(random, (name, content) =>
            {
                if (drawn.Add(name.ToArray()))
                {
                    action(name, content);
                }
            });
        }
    }
}
