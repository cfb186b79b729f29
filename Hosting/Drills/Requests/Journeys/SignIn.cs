using RedisTopologies.Hosting.Drills.Requests.HttpFiles;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Holds the result of one attempt to sign in.</summary>
/// <param name="Visitor">The cookies. Each attempt has its own, so a late response to an old session can't delete the new cookie.</param>
/// <param name="Exchanges">The responses, which can contain a token.</param>
/// <param name="Failure">The status of the requests that needed the session, or null if the attempt succeeded.</param>
/// <param name="IsRejected">Whether the app rejected the credentials.</param>
internal sealed record Session(Visitor Visitor, Exchanges Exchanges, string? Failure = null, bool IsRejected = false);

/// <summary>Signs in once, and again when the session is lost. This class is thread-safe.</summary>
/// <param name="steps">The requests that the sign-in depends on, followed by the one that signs in.</param>
/// <param name="context">The destinations of the requests.</param>
internal sealed class SignIn(IReadOnlyList<FileRequest> steps, JourneyContext context)
{
    /// <summary>The number of rejections of credentials that have never worked. Lockouts commonly start at three or five.</summary>
    private const int MaxRejections = 2;

    /// <summary>The wait after a rejection of credentials that have never worked. The app may still be creating its users.</summary>
    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>The wait after a rejection of credentials that have worked, and before an attempt that hangs is overtaken.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private Task<Session>? _attempt;
    private Session? _latest;
    private long _started;
    private int _rejections;
    private bool _hasWorked;

    public IReadOnlyList<FileRequest> Steps => steps;

    /// <summary>Gets the status of a request that has never been accepted, although the sign-in seemed to succeed.</summary>
    public string IneffectiveStatus => $"{RequestResult.CannotSignIn}the app still asks for a login after {steps[^1].Request.Label}";

    private TimeSpan Elapsed => context.Time.GetElapsedTime(_started);

    private bool MayRetry => _hasWorked ? Elapsed >= RetryDelay : _rejections < MaxRejections && Elapsed >= FirstRetryDelay;

    /// <summary>Returns the current session, and signs in if there is none.</summary>
    public Task<Session> GetSessionAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_latest is { Failure: null } || (_latest is { IsRejected: true } && !MayRetry))
            {
                return Task.FromResult(_latest);
            }

            if (_attempt is not { IsCompleted: false } || (_hasWorked && MayRetry))
            {
                (_started, _latest) = (context.Time.GetTimestamp(), null);
                _attempt = Task.Run(() => AttemptAsync(cancellationToken), CancellationToken.None);
            }

            return _attempt.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Records that a request succeeded with a session.</summary>
    public void Confirm()
    {
        lock (_gate)
        {
            _hasWorked = true;
        }
    }

    /// <summary>Discards a session that the app didn't accept, unless it has already been replaced.</summary>
    /// <param name="session">The session.</param>
    /// <param name="wasAccepted">Whether the same request has succeeded before. If not, the user may lack permission for it.</param>
    public void Discard(Session session, bool wasAccepted)
    {
        lock (_gate)
        {
            if (session == _latest && (wasAccepted || (!_hasWorked && MayRetry && ++_rejections < MaxRejections)))
            {
                _latest = null;
            }
        }
    }

    private async Task<Session> AttemptAsync(CancellationToken cancellationToken)
    {
        var session = new Session(new(), new(context));
        for (var index = 0; index < steps.Count && session.Failure is null; index++)
        {
            var (problem, isRejected) = await SendAsync(steps[index], session, cancellationToken).ConfigureAwait(false);
            session = problem is null ? session : session with
            {
                Failure = $"{RequestResult.CannotSignIn}{steps[index].Request.Label} {problem}",
                IsRejected = isRejected && steps.Take(index + 1).Any(step => step == steps[^1] || step.Request.Method != "GET"),
            };
        }

        lock (_gate)
        {
            _rejections += session.IsRejected ? 1 : 0;
            _latest = _latest is { Failure: null } && session.Failure is not null ? _latest : session;
        }

        return session;
    }

    private async Task<(string? Problem, bool IsRejected)> SendAsync(FileRequest step, Session session, CancellationToken cancellationToken)
    {
        const string advice = "; check the credentials";
        var (exchanges, isLast) = (session.Exchanges, step == steps[^1]);
        bool Follows(HttpReply reply) =>
            exchanges.IsPage(step) || step.Expected.Count > 0 || reply.NeedsLogin || reply.Location!.Port != reply.Url.Port;
        try
        {
            var reply = await exchanges.SendAsync(step, session.Visitor, Follows, cancellationToken).ConfigureAwait(false);
            var missing = context.Origins.Keys.Where(other => other.References.GetValueOrDefault(step.Id) == step)
                .SelectMany(other => Placeholder.FindAll(other.Request.GetHeader("Authorization") ?? string.Empty)
                    .Where(one => RequestVariable.Parse(one)?.Request == step.Id && exchanges.TryFill(other, $"{one}") is null));
            return reply.Status switch
            {
                // A request that registers the user succeeds only once.
                "400" or "409" when !isLast && step is { Form: null, Request.Method: "POST" } => (null, false),
                "400" or "401" or "403" or "422" => ($"returns {reply.Status}{advice}", true),
                ['4' or '5', ..] => ($"returns {reply.Status}", reply.Status[0] == '4'),
                _ when step.Expected.Any(text => !reply.Contains(exchanges.TryFill(step, text))) =>
                    (RequestResult.LacksText + advice, true),
                _ when isLast && step.Expected.Count == 0 && (reply.NeedsLogin || reply.HasPasswordField) =>
                    ($"returns the login page again{advice}", true),
                _ when missing.FirstOrDefault() is { } token => ($"returns no value for {token.Expression}{advice}", true),
                _ => (null, false),
            };
        }
        catch (UnusableRequestException failure)
        {
            return (failure.Message, steps.TakeWhile(other => other != step).Any(other => other.Request.Method != "GET"));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
        {
            return (RequestResult.NoResponse, false);
        }
    }
}
