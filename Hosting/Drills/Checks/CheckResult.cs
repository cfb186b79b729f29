namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Specifies the result of a check for one subject.</summary>
internal enum CheckStatus
{
    Pass,

    /// <summary>The timeline doesn't allow a decision yet.</summary>
    Unknown,
    Fail,
}

/// <summary>Specifies what a failure needs to become a finding.</summary>
internal enum Confirmation
{
    /// <summary>A control run without the failure, and a second trial with it. One difference in an amount can be chance.</summary>
    ControlAndRepetition,

    /// <summary>A control run without the failure, because work can also end by itself.</summary>
    Control,

    /// <summary>Nothing, because no healthy app behaves this way.</summary>
    None,
}

/// <summary>Specifies how a failure relates to the other failures of the same app.</summary>
internal enum FailureRole
{
    /// <summary>The failure may be a consequence of another one.</summary>
    Symptom,

    /// <summary>The failure is in the app's own connections, and explains the symptoms.</summary>
    RootCause,

    /// <summary>The failure is a separate finding that explains nothing else.</summary>
    Separate,

    /// <summary>The app exited. This is a separate finding, after which the app can still recover.</summary>
    Exit,

    /// <summary>Users were harmed. This is a separate finding, whether or not the app recovered.</summary>
    Harm,
}

/// <summary>Holds the result of a check for one subject, such as a request or a signal.</summary>
/// <param name="Status">The status.</param>
/// <param name="Subject">A name that identifies the same problem in different trials.</param>
/// <param name="Text">A sentence with the numbers behind the status.</param>
/// <param name="Cause">The cause of a failure, or null if it's unknown.</param>
internal sealed record CheckResult(CheckStatus Status, string Subject, string Text, DrillCause? Cause = null)
{
    /// <summary>Gets the time at which the subject recovered or began to fail, or 0 if the check can't tell.</summary>
    public double Since { get; init; }

    /// <summary>Gets the seconds that a failure must last before the check detects it, or 0 if it's detected quickly.</summary>
    public double DetectionTime { get; init; }

    /// <summary>Gets a phrase for what the app did, such as <c>exited</c>, or null if the failure is that it didn't recover.</summary>
    public string? State { get; init; }

    public Confirmation Needs { get; init; }

    public FailureRole Role { get; init; }

    /// <summary>Gets a value indicating whether the text of a pass is reported as a warning.</summary>
    public bool IsWarning { get; private init; }

    public static CheckResult Warning(string subject, string text) => new(CheckStatus.Pass, subject, text) { IsWarning = true };

    public static CheckResult Harm(string subject, string text, DrillCause cause, string state) =>
        new(CheckStatus.Fail, subject, text, cause) { State = state, Needs = Confirmation.None, Role = FailureRole.Harm };

    /// <summary>Returns the status of a subject that is normal, has a lasting failure, or is neither.</summary>
    public static CheckStatus Decide(bool isNormal, bool isLasting) =>
        isNormal ? CheckStatus.Pass : isLasting ? CheckStatus.Fail : CheckStatus.Unknown;
}
