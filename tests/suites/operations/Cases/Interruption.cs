using Operations.Deployments;

namespace Operations.Cases;

/// <summary>Names the steps of one operation as they happen, and injects the operation's fault after its step.</summary>
/// <remarks>
/// A name has the form <c>CALLER:TARGET:COMMAND:OCCURRENCE</c>. It uses the roles at the start of the operation, so it also identifies
/// the step after the primary has changed.
/// </remarks>
internal sealed class Interruption(Scene scene, Move move)
{
    /// <summary>The number of occurrences of a step that get faults. Later ones are retries, or further slots of a resize.</summary>
    private const int MaxOccurrences = 3;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _occurrences = [];
    private readonly List<Move> _candidates = [];
    private string? _successor;
    private string? _leader;
    private int _position;
    private Task<Task>? _fault;

    /// <summary>Gets a value indicating whether the step was reached, and its participant was running.</summary>
    public bool HasHappened => _fault is not null;

    /// <summary>Returns the faults that can happen at any step, for random sequences.</summary>
    public static IEnumerable<string> GetGeneralFaults(World world) =>
    [
        Faults.Drop,
        .. from action in GetActions(world) from role in new[] { "caller", "target", "primary", "successor" } select $"{action}-{role}",
    ];

    /// <summary>Returns a copy of the operation for each step that was seen, and for each fault that is possible there.</summary>
    public Move[] GetCandidates()
    {
        lock (_lock)
        {
            return [.. _candidates];
        }
    }

    public async Task WaitForEndAsync() => await await (_fault ?? Task.FromResult(Task.CompletedTask));

    /// <summary>Handles a step, and returns true if its reply must be dropped.</summary>
    public async Task<bool> OnStepAsync(Step step)
    {
        lock (_lock)
        {
            _successor = step.Name == Step.Promotion ? step.Caller : _successor;
            _leader = step.Name == "selected-replica" ? step.Caller : step.Name == "sentinel-failover" ? step.Target : _leader;
            var kind = $"{scene.GetRole(step.Caller)}:{(step.Target is null ? "event" : scene.GetRole(step.Target))}:{step.Name}";
            var occurrence = _occurrences[kind] = _occurrences.GetValueOrDefault(kind) + 1;
            var name = $"{kind}:{occurrence}";
            _position++;
            if (occurrence <= MaxOccurrences)
            {
                _candidates.AddRange(ListFaults(step).Select(fault => move with { Fault = fault, Step = name }));
            }

            var isDue = move.Step == name || (int.TryParse(move.Step, out var position) && _position >= position);
            if (HasHappened || !isDue || FindVictim(step) is not { } victim)
            {
                return false;
            }

            Log.Write($"injecting {move.Fault} after {name}");
            _fault = Faults.StartAsync(move.Fault!.Split('-')[0], scene, victim);
        }

        await _fault;
        return move.Fault == Faults.Drop;
    }

    private static string[] GetActions(World world) =>
        world.IsLocal ? [Faults.Bounce, Faults.Kill, Faults.Pause] : [Faults.Bounce, Faults.Kill, Faults.Pause, Faults.Crash];

    private string? FindVictim(Step step) =>
        move.Fault!.Split('-') is [_, var role] ? GetParticipants(step).GetValueOrDefault(role) : step.Target;

    /// <summary>Returns the participants that are running, by their roles.</summary>
    private Dictionary<string, string?> GetParticipants(Step step) => new Dictionary<string, string?>
    {
        ["caller"] = step.Caller,
        ["target"] = step.Target,
        ["primary"] = scene.Primary,
        ["successor"] = _successor ?? scene.Replicas.FirstOrDefault(),
        ["leader"] = _leader,
        [Step.AppHost] = scene.Deployment.World.IsLocal ? Step.AppHost : null,
    }.Where(pair => pair.Value is not null && scene.Deployment.IsRunning(pair.Value)).ToDictionary();

    private IEnumerable<string> ListFaults(Step step) =>
    [
        .. step.Target is null ? Array.Empty<string>() : [Faults.Drop],
        .. from participant in GetParticipants(step).DistinctBy(pair => pair.Value)
           from action in GetActions(scene.Deployment.World).Append(Faults.Strand)
           where action != Faults.Strand || participant.Value == scene.Primary
           select $"{action}-{participant.Key}",
    ];
}
