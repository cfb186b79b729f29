using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Sorts the elements of a table. Elements that are equal to a comparing function may still differ, so their order is that of Lua 5.1:
/// quicksort with the middle one of three.
/// </summary>
/// <param name="thread">The thread that compares the elements.</param>
/// <param name="table">The table.</param>
/// <param name="comparer">Says whether one comes before another; null for the operator <c>&lt;</c>.</param>
internal sealed class TableSort(LuaThread thread, LuaTable table, LuaFunction? comparer)
{
    /// <summary>Sorts the elements from one to another.</summary>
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

            var border = Part(first, last, middle);

            // The longer side is next in this loop, so that calls are not deep.
            if (border - first < last - border)
            {
                Run(first, border - 1);
                first = border + 1;
            }
            else
            {
                Run(border + 1, last);
                last = border - 1;
            }
        }
    }

    /// <summary>Partitions the elements around a pivot.</summary>
    /// <returns>The position of the pivot.</returns>
    private int Part(int first, int last, int middle)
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

    private void CheckOrder(bool isGood)
    {
        if (!isGood)
        {
            throw thread.CallerError("invalid order function for sorting");
        }
    }

    /// <summary>Swaps two elements if the second one comes first.</summary>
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
