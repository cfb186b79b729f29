using System.Globalization;

namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Specifies which actor takes the next step, and with which fault.</summary>
/// <param name="Actor">The index of the actor.</param>
/// <param name="Fault">A single fault, or none.</param>
/// <param name="Variant">The number of writes that a failover undoes, the position of the affected key, or 1 for other faults.</param>
internal readonly record struct Choice(int Actor, ExplorerFaults Fault = ExplorerFaults.None, int Variant = 1)
{
    /// <summary>The maximum number of actors in a race. Higher indexes represent the message handlers of a client.</summary>
    public const int MaxActors = 8;

    private static readonly Dictionary<ExplorerFaults, string> FaultNames = new()
    {
        [ExplorerFaults.DropRequest] = "drop-request",
        [ExplorerFaults.DropReply] = "drop-reply",
        [ExplorerFaults.Crash] = "crash",
        [ExplorerFaults.ErrorReply] = "error-reply",
        [ExplorerFaults.Expiration] = "expiration",
        [ExplorerFaults.Eviction] = "eviction",
        [ExplorerFaults.LossyFailover] = "failover",
    };

    public bool IsFault => Fault != ExplorerFaults.None;

    public string FaultName => IsFault ? FaultNames.GetValueOrDefault(Fault, "any-fault") : string.Empty;

    public static string GetActorName(int actor) =>
        actor < MaxActors ? $"{(char)('A' + actor)}" : string.Create(CultureInfo.InvariantCulture, $"M{actor - MaxActors + 1}");

    /// <summary>Returns a placeholder for the faults of an actor whose next command isn't known until the actor is chosen.</summary>
    public static Choice WithUnknownFault(int actor) => new(actor, ExplorerFaults.All);

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{GetActorName(Actor)}{(IsFault ? "-" : null)}{FaultName}{(Variant > 1 ? Variant : null)}");

    /// <summary>Parses one step of a replay token.</summary>
    /// <exception cref="FormatException">The text isn't a step.</exception>
    public static Choice Parse(string text)
    {
        var name = text.AsSpan(1).TrimEnd("0123456789").ToString();
        var number = int.TryParse(text.AsSpan(1 + name.Length), CultureInfo.InvariantCulture, out var parsed) ? parsed : 1;
        var choice = new Choice(
            text[0] == 'M' && name.Length == 0 ? MaxActors + number - 1 : text[0] - 'A',
            FaultNames.FirstOrDefault(fault => $"-{fault.Value}" == name).Key,
            name.Length > 0 ? number : 1);
        return choice.Actor >= 0 && $"{choice}" == text
            ? choice
            : throw new FormatException(
                $"'{Text.Shorten(text)}' isn't a step of a replay token. Copy the token from a failure, as in 'A.B.A-drop-reply'.");
    }
}
