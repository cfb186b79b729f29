namespace RedisTopologies;

/// <summary>Specifies why a <see cref="FaultCheckException"/> was thrown.</summary>
public enum FaultCheckFailure
{
    /// <summary>The check has no verdict. For example, the fault met no traffic, or the data couldn't be read.</summary>
    Incomplete,

    /// <summary>The check has no verdict, because the read-back didn't reach the topology.</summary>
    CachedReads,

    /// <summary>The app lost or duplicated writes in a control run, so it has a defect that doesn't depend on the fault.</summary>
    ControlFailed,

    /// <summary>The check completed, and an assertion on its report failed.</summary>
    AssertionFailed,
}

/// <summary>The exception that is thrown when a check finds incorrect data or can't be completed, or when a fault met no traffic.</summary>
/// <param name="message">The error message.</param>
/// <param name="innerException">The exception that caused this exception, if any.</param>
public sealed class FaultCheckException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Gets the reason for the exception.</summary>
    public FaultCheckFailure Reason { get; internal init; }
}
