namespace RedisLib;

/// <summary>The base class for exceptions that this library throws for server, network, and configuration errors.</summary>
public abstract class RedisException(string message, Exception? innerException = null) : Exception(message, innerException);

/// <summary>The exception that is thrown when a server returns an error reply.</summary>
/// <remarks>
/// The command was not applied unless the error says otherwise. A script or function may have written data before it failed.
/// </remarks>
/// <param name="code">The error prefix, such as <c>ERR</c>, <c>WRONGTYPE</c>, or <c>NOAUTH</c>.</param>
/// <param name="message">The full text of the error.</param>
/// <param name="endpoint">The node that returned the error.</param>
public sealed class RedisServerException(string code, string message, RedisEndpoint endpoint)
    : RedisException($"{endpoint}: {WithoutArguments(message)}")
{
    /// <summary>
    /// The text that precedes the echoed arguments in an error such as <c>ERR unknown command 'AUTH', with args beginning with:
    /// 'secret'</c>.
    /// </summary>
    private const string ArgumentsStart = ", with args beginning with:";


    /// <summary>Gets the error prefix, such as <c>ERR</c>, <c>WRONGTYPE</c>, or <c>NOAUTH</c>.</summary>
    public string Code { get; } = code;

    /// <summary>
    /// Gets the error text that the server returned. The arguments of an unknown command are removed because they may contain secrets.
    /// </summary>
    public string ServerMessage { get; } = WithoutArguments(message);

    /// <summary>Gets the endpoint of the node that returned the error.</summary>
    public RedisEndpoint Endpoint { get; } = endpoint;

    private static string WithoutArguments(string message) => message.Split(ArgumentsStart, 2)[0];
}

/// <summary>The exception that is thrown when a connection to a node is lost, can't be established, or times out.</summary>
/// <param name="message">The error message, including the node's endpoint.</param>
/// <param name="endpoint">The endpoint of the node.</param>
/// <param name="mayHaveBeenApplied"><see langword="false"/> if the command is known not to have reached the server.</param>
/// <param name="innerException">The exception that caused this exception, if any.</param>
public sealed class RedisConnectionException(
    string message, RedisEndpoint endpoint, bool mayHaveBeenApplied, Exception? innerException = null)
    : RedisException(message, innerException)
{
    /// <summary>Gets the endpoint of the node whose connection failed.</summary>
    public RedisEndpoint Endpoint { get; } = endpoint;

    /// <summary>
    /// Gets a value indicating whether the command may have been applied. If <see langword="false"/>, the command did not reach the server
    /// and is safe to retry.
    /// </summary>
    public bool MayHaveBeenApplied { get; } = mayHaveBeenApplied;
}

/// <summary>
/// The exception that is thrown when no eligible node completes an operation before it times out. The topology may be failing over,
/// unreachable, or overloaded.
/// </summary>
/// <param name="message">The error message, which names the topology and describes the attempts.</param>
/// <param name="retryAfter">The suggested delay before retrying.</param>
/// <param name="mayHaveBeenApplied"><see langword="true"/> if a write was sent and its outcome is unknown.</param>
/// <param name="innerException">The last error that occurred.</param>
public sealed class RedisUnavailableException(
    string message, TimeSpan retryAfter, bool mayHaveBeenApplied, Exception? innerException = null)
    : RedisException(message, innerException)
{
    /// <summary>Gets the suggested delay before retrying the operation.</summary>
    public TimeSpan RetryAfter { get; } = retryAfter;

    /// <summary>Gets a value indicating whether a write was sent and its outcome is unknown.</summary>
    public bool MayHaveBeenApplied { get; } = mayHaveBeenApplied;

    /// <summary>Gets or sets whether the call was aborted because a migration retired the servers.</summary>
    internal bool IsAbortedByMigration { get; set; }

    /// <summary>
    /// Gets or sets whether the call is a write that replicas had to acknowledge but didn't. The library never retries such a write.
    /// </summary>
    internal bool IsUnconfirmed { get; set; }
}

/// <summary>
/// The exception that is thrown when a setting is missing or invalid. It is thrown when a connection is registered or created, not when the
/// connection is used.
/// </summary>
/// <param name="setting">The configuration key, such as <c>Redis:Mode</c>.</param>
/// <param name="problem">A description of the error and how to fix it.</param>
public sealed class RedisConfigurationException(string setting, string problem) : RedisException($"{setting}: {problem}")
{
    /// <summary>Gets the configuration key of the missing or invalid setting.</summary>
    public string Setting { get; } = setting;

    /// <summary>Throws a <see cref="RedisConfigurationException"/> for the setting if the condition is false.</summary>
    internal static void ThrowUnless(bool condition, string setting, string problem)
    {
        if (!condition)
        {
            throw new RedisConfigurationException(setting, problem);
        }
    }
}

/// <summary>The exception that is thrown when an administrative operation, such as forming a topology or failing over, fails.</summary>
/// <param name="message">The error message, which identifies the node and the step that failed and suggests a fix.</param>
/// <param name="innerException">The exception that caused this exception, if any.</param>
public sealed class RedisAdministrationException(string message, Exception? innerException = null)
    : RedisException(message, innerException)
{
    /// <summary>
    /// Gets a value indicating whether the operation is known to fail again until the data or the configuration changes, as when a resize
    /// wouldn't fit into memory.
    /// </summary>
    public bool IsPermanent { get; init; }
}
