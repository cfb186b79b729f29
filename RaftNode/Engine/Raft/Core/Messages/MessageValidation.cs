namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// Detects well-formed messages that a correct node would never send. The receiver drops these messages. Malformed data is handled earlier
/// by the transport, which closes the connection.
/// </summary>
internal static class MessageValidation
{
    /// <summary>
    /// The maximum amount by which a message's term can exceed the receiver's term. Terms never decrease, so accepting a huge term could
    /// leave no terms for future elections.
    /// </summary>
    /// <remarks>Ten elections per second would take 13 years to reach this limit.</remarks>
    public const long MaxTermsAhead = 1L << 32;

    /// <summary>Determines whether a correct node could have sent this message to a node in the specified term.</summary>
    public static bool IsPlausible(this RaftMessage message, long term) =>
        message.Term - term <= MaxTermsAhead && (message is not SnapshotRequest snapshot || snapshot.Position.Term <= snapshot.Term);
}
