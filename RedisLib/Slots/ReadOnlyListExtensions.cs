namespace RedisLib.Slots;

internal static class ReadOnlyListExtensions
{
    /// <summary>Returns the index of the first matching item using the default equality comparer, or -1 if there is no match.</summary>
    public static int IndexOf<T>(this IReadOnlyList<T> items, T item)
    {
        for (var i = 0; i < items.Count; i++)
        {
            if (EqualityComparer<T>.Default.Equals(items[i], item))
            {
                return i;
            }
        }

        return -1;
    }
}
