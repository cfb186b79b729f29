using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements <c>table.sort</c>. The sort isn't stable, so it uses the same median-of-three quicksort as Lua 5.1 to order equal elements
/// the same way.
/// </summary>
/// <param name="thread">The Lua thread that runs the comparisons.</param>
/// <param name="table">The table to sort.</param>
/// <param name="comparer">
/// A function that returns whether its first argument sorts first, or <see langword="null"/> to use the <c>&lt;</c> operator.
/// </param>
internal sealed class TableSort(LuaThread thread, LuaTable table, LuaFunction? comparer)
{
    /// <summary>Sorts the elements in an inclusive range of indexes.</summary>
    public void Run(int first, int last)
    {
        while (first < last)
        {
            Order(first, last);
            if (last - first == 1)
            {
                return;
            }

            var middle = (first + last) / 2;
            if (!Order(first, middle))
            {
                Order(middle, last);
            }

            if (last - first == 2)
            {
                return;
            }

            var pivotIndex = Partition(first, last, middle);

            // Recurse into the smaller partition and loop on the larger one to limit the recursion depth.
            if (pivotIndex - first < last - pivotIndex)
            {
                Run(first, pivotIndex - 1);
                first = pivotIndex + 1;
            }
            else
            {
                Run(pivotIndex + 1, last);
                last = pivotIndex - 1;
            }
        }
    }

    /// <summary>Partitions the elements around a pivot.</summary>
    /// <returns>The final position of the pivot.</returns>
    private int Partition(int first, int last, int middle)
    {
        var pivot = table[middle];
        Swap(middle, last - 1);
        var (up, down) = (first, last - 1);
        while (true)
        {
            while (IsBefore(table[++up], pivot))
            {
                CheckOrder(up <= last);
            }

            while (IsBefore(pivot, table[--down]))
            {
                CheckOrder(down >= first);
            }

            if (down < up)
            {
                Swap(last - 1, up);
                return up;
            }

            Swap(up, down);
        }
    }

    private void CheckOrder(bool isValid)
    {
        if (!isValid)
        {
            throw thread.CallerError("invalid order function for sorting");
        }
    }

    /// <summary>Swaps two elements if they are out of order, and returns whether they were swapped.</summary>
    private bool Order(int first, int second)
    {
        var isSwapped = IsBefore(table[second], table[first]);
        if (isSwapped)
        {
            Swap(first, second);
        }

        return isSwapped;
    }

    private void Swap(int one, int other) => (table[one], table[other]) = (table[other], table[one]);

    private bool IsBefore(in LuaValue one, in LuaValue other)
    {
        thread.State.Step();
        return comparer is null ? thread.IsLess(one, other) : !thread.CallOne(comparer, one, other).IsFalse;
    }
}
