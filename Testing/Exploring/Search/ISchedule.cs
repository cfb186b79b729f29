namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Chooses the steps of a run.</summary>
internal interface ISchedule
{
    /// <summary>Gets a description of the first step at which the run departed from an earlier one, or null if it hasn't.</summary>
    string? Divergence { get; }

    /// <summary>Chooses the next step.</summary>
    /// <param name="offers">The possible steps. There is at least one without a fault.</param>
    Choice Choose(IReadOnlyList<Choice> offers);

    /// <summary>Completes the choice of a fault, if the chosen actor was offered with <see cref="Choice.WithUnknownFault"/>.</summary>
    /// <param name="faults">The faults that apply to the actor's command.</param>
    /// <returns>One of the faults, or the actor's step without a fault.</returns>
    Choice ChooseFault(IReadOnlyList<Choice> faults);

    /// <summary>Records the footprint of the chosen step.</summary>
    void Record(Footprint footprint);
}

/// <summary>Repeats the choices of a token, and then runs the actors one at a time without faults.</summary>
/// <param name="choices">The choices to repeat.</param>
/// <param name="firstActor">The actor that is preferred afterward. The actors that follow it come next.</param>
internal sealed class FixedSchedule(IReadOnlyList<Choice> choices, int firstActor = 0) : ISchedule
{
    private int _step;
    private bool _hasDiverged;

    public string? Divergence => _hasDiverged || _step < choices.Count ? $"Step {_step + 1}, {choices[_step]}, wasn't possible." : null;

    public Choice Choose(IReadOnlyList<Choice> offers)
    {
        _hasDiverged |= _step < choices.Count && !offers.Contains(choices[_step])
            && !offers.Contains(Choice.WithUnknownFault(choices[_step].Actor));
        return _step < choices.Count && !_hasDiverged
            ? choices[_step++]
            : offers.Where(offer => !offer.IsFault).MinBy(offer => (offer.Actor < firstActor, offer.Actor));
    }

    public Choice ChooseFault(IReadOnlyList<Choice> faults)
    {
        _hasDiverged = !faults.Contains(choices[_step - 1]);
        return _hasDiverged ? new(choices[--_step].Actor) : choices[_step - 1];
    }

    public void Record(Footprint footprint)
    {
    }
}
