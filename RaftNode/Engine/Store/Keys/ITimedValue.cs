namespace RaftNode.Store.Keys;

/// <summary>A value with elements that end by themselves.</summary>
internal interface ITimedValue : IStoredValue
{
    /// <summary>
    /// The time at which the first of these elements ends, in milliseconds of Unix time; the largest number when none does.
    /// </summary>
    long FirstEnd { get; }

    /// <summary>The time at which the last element ends; the largest number when one stays.</summary>
    long LastEnd { get; }

    /// <summary>Elements that end by then are hidden from reads; 0 for none.</summary>
    long HiddenUntil { get; set; }

    /// <summary>Removes the element that ends first, and answers its name.</summary>
    byte[] RemoveFirst();

    /// <summary>Gives back what only times need, when none of the elements has one any more.</summary>
    void ForgetTimes();
}
