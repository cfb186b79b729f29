namespace RedisLib;

/// <summary>The base of all exceptions that this library throws because of a server, the network or a setting.</summary>
public abstract class RedisException(string message, Exception? innerException = null) : Exception(message, innerException);

/// <summary>
/// A server answered with an error reply. The command was not applied, unless the server says otherwise; a script or a function may have
/// written before it failed.
/// </summary>
/// <param name="code">The first word of the error, such as <c>ERR</c>, <c>WRONGTYPE</c> or <c>NOAUTH</c>.</param>
/// <param name="message">The whole text of the error.</param>
/// <param name="endpoint">The node that answered.</param>
public sealed class RedisServerException(string code, string message, RedisEndpoint endpoint)
    : RedisException($"{endpoint}: {WithoutArguments(message)}")
{
    /// <summary>
    /// The text after which servers echo the arguments: <c>ERR unknown command 'AUTH', with args beginning with: 'secret'</c>.
    /// </summary>
    private const string ArgumentsStart = ", with args beginning with:";


    /// <summary>The first word of the error, such as <c>ERR</c>, <c>WRONGTYPE</c> or <c>NOAUTH</c>.</summary>
    public string Code { get; } = code;

    /// <summary>The text of the error as the server wrote it, but for the arguments of an unknown command, which may be secret.</summary>
    public string ServerMessage { get; } = WithoutArguments(message);

    /// <summary>The node that answered.</summary>
    public RedisEndpoint Endpoint { get; } = endpoint;

    private static string WithoutArguments(string message) => message.Split(ArgumentsStart, 2)[0];
}

/// <summary>A connection to one node broke, could not be made, or did not answer in time.</summary>
/// <param name="message">The event, naming the node.</param>
/// <param name="endpoint">The node.</param>
/// <param name="mayHaveBeenApplied">False when the command certainly never reached the server.</param>
/// <param name="innerException">The cause, if there is one.</param>
public sealed class RedisConnectionException(
    string message, RedisEndpoint endpoint, bool mayHaveBeenApplied, Exception? innerException = null)
    : RedisException(message, innerException)
{
    /// <summary>The node.</summary>
    public RedisEndpoint Endpoint { get; } = endpoint;

    /// <summary>False when the command certainly never reached the server, so that it is safe to send again.</summary>
    public bool MayHaveBeenApplied { get; } = mayHaveBeenApplied;
}

/// <summary>No node that may serve the call did so before its deadline: the topology is failing over, unreachable or overloaded.</summary>
/// <param name="message">The attempts, naming the topology.</param>
/// <param name="retryAfter">The time after which a retry is worthwhile.</param>
/// <param name="mayHaveBeenApplied">True when a write was sent and its outcome is unknown.</param>
/// <param name="innerException">The last failure met.</param>
public sealed class RedisUnavailableException(
    string message, TimeSpan retryAfter, bool mayHaveBeenApplied, Exception? innerException = null)
    : RedisException(message, innerException)
{
    /// <summary>The time after which a retry is worthwhile.</summary>
    public TimeSpan RetryAfter { get; } = retryAfter;

    /// <summary>True when a write was sent and its outcome is unknown.</summary>
    public bool MayHaveBeenApplied { get; } = mayHaveBeenApplied;

    /// <summary>True when the call ended early because a migration has retired the servers.</summary>
    internal bool IsHandedBack { get; set; }
}

/// <summary>A setting is missing or wrong; thrown when the connection is registered or built, never later.</summary>
/// <param name="setting">The configuration key, such as <c>Redis:Mode</c>.</param>
/// <param name="problem">The problem, with advice what to write instead.</param>
public sealed class RedisConfigurationException(string setting, string problem) : RedisException($"{setting}: {problem}")
{
    /// <summary>The configuration key at fault.</summary>
    public string Setting { get; } = setting;

    /// <summary>Refuses a setting that does not meet a condition.</summary>
    internal static void ThrowUnless(bool condition, string setting, string problem)
    {
        if (!condition)
        {
            throw new RedisConfigurationException(setting, problem);
        }
    }
}

/// <summary>A topology could not be formed, or a failover did not take place; the message names the node and the step.</summary>
/// <param name="message">The obstacle, with advice what to do about it.</param>
/// <param name="innerException">The cause, if there is one.</param>
public sealed class RedisAdministrationException(string message, Exception? innerException = null)
    : RedisException(message, innerException);
