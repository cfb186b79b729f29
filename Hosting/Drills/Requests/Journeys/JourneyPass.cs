using System.Collections.Concurrent;
using RedisTopologies.Hosting.Drills.Requests.HttpFiles;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Sends each request of a journey once. Passes never wait for each other, which would hide the impact of a fault.</summary>
internal sealed class JourneyPass(IReadOnlyList<JourneyStep> steps, Visitor anonymous, Exchanges exchanges)
{
    // A step that has timed out can still be running when the next one starts.
    private readonly ConcurrentDictionary<SignIn, Session> _sessions = [];
    private readonly ConcurrentDictionary<Expectation, WriteHistory.Write> _writes = [];
    private readonly Dictionary<FileRequest, string> _blockers = [];

    public async Task RunAsync(RequestSender sender, CancellationToken cancellationToken)
    {
        foreach (var step in steps.TakeWhile(_ => !cancellationToken.IsCancellationRequested))
        {
            var blocker = step.Prerequisites.Select(_blockers.GetValueOrDefault).FirstOrDefault(status => status is not null);
            var written = steps.Where(reader => !reader.IsReread && !step.IsReread && blocker is null)
                .SelectMany(reader => reader.Expectations.Where(one => one.Writer == step.Source), (reader, one) => (reader, one)).ToList();
            written.ForEach(pair => _writes[pair.one] = pair.one.History.Begin(() => exchanges.TryFill(pair.reader.Source, pair.one.Text)));

            var result = await sender(step.Label, token => blocker is null ? SendAsync(step, token) : Task.FromResult(blocker))
                .ConfigureAwait(false);
            var hasSucceeded = result.IsSuccess && !IsNewRedirect(step, result.Status!);
            written.ForEach(pair => pair.one.History.End(_writes[pair.one], hasSucceeded));
            if (!hasSucceeded && !step.IsReread && result.Status != RequestResult.Stale)
            {
                _blockers[step.Source] = blocker ?? GetBlockedStatus(step, result);
            }
        }
    }

    /// <summary>Returns the status of the requests that depend on a step that has failed.</summary>
    private static string GetBlockedStatus(JourneyStep step, RequestResult result) => result switch
    {
        { Status: RequestResult.NeedsLogin } => RequestResult.NeedsLogin,
        { LacksSession: true } => $"{RequestResult.Skipped}{step.Label} {result.Status}",
        { IsRateLimited: true } => $"{RequestResult.Skipped}{step.Label} {RequestResult.RateLimited}",
        _ => $"{RequestResult.Skipped}{step.Label} {(result.IsResponse ? "fails" : RequestResult.NoResponse)}",
    };

    private static bool IsNewRedirect(JourneyStep step, string status) => status[0] == '3' && step.FirstSuccess?.Status[0] == '2';

    private async Task<string> SendAsync(JourneyStep step, CancellationToken cancellationToken)
    {
        var visitor = anonymous;
        foreach (var signIn in step.SignIns)
        {
            var session = _sessions.GetValueOrDefault(signIn)
                ?? _sessions.GetOrAdd(signIn, await signIn.GetSessionAsync(cancellationToken).ConfigureAwait(false));
            if (session.Failure is not null)
            {
                return session.Failure;
            }

            exchanges.Include(session.Exchanges);
            visitor = session.Visitor;
        }

        var writes = step.Expectations.Select(one => step.IsReread ? one.History.GetLatest() : _writes.GetValueOrDefault(one)).ToArray();
        bool Follows(HttpReply reply) => !reply.NeedsLogin && (step.Expectations.Count > 0 || exchanges.IsPage(step.Source));
        try
        {
            var reply = await exchanges.SendAsync(step.Source, visitor, Follows, cancellationToken).ConfigureAwait(false);
            return CheckSession(step, reply) ?? CheckText(step, reply, writes) ?? Accept(step, reply);
        }
        catch (UnusableRequestException failure)
        {
            // A page can omit a form for a visitor who isn't signed in.
            DiscardSessions(step, when: step.Source.Form is not null);
            return failure.Message;
        }
    }

    /// <summary>Returns the status of a response that's an error or asks for a login, or null for any other.</summary>
    private string? CheckSession(JourneyStep step, HttpReply reply)
    {
        var showsLogin = step is { SignIns.Count: > 0, FirstSuccess.HasPasswordField: false } && reply.HasPasswordField;
        if ((reply.NeedsLogin || showsLogin) && !SignInRules.LooksLikeSignOut(step.Source.Request))
        {
            DiscardSessions(step);
            return step switch
            {
                { SignIns: [] } => reply.Location is null ? reply.Status : RequestResult.NeedsLogin,
                { FirstSuccess: null } => reply.Status == "403" ? reply.Status : step.SignIns[^1].IneffectiveStatus,
                _ => RequestResult.SignedOut,
            };
        }

        // Without a session, some apps redirect to their home page or reject the antiforgery token.
        static bool IsHome(HttpReply one) => (one.Location ?? one.Url).AbsolutePath == "/";
        if (step is { SignIns.Count: > 0, FirstSuccess: { } normal } && IsHome(reply) && !IsHome(normal))
        {
            DiscardSessions(step);
            return RequestResult.SignedOut;
        }

        DiscardSessions(step, when: IsNewRedirect(step, reply.Status) || reply.Status is "400" or "419");
        return step.IsReread && reply.Status == "404" ? RequestResult.Completed : reply.Status[0] is '2' or '3' ? null : reply.Status;
    }

    private string? CheckText(JourneyStep step, HttpReply reply, WriteHistory.Write?[] writes)
    {
        if (step.Expectations.Any(one => one.Writer is null && !reply.Contains(exchanges.TryFill(step.Source, one.Text))))
        {
            DiscardSessions(step);
            return RequestResult.LacksText;
        }

        return step.Expectations.Zip(writes, (one, write) => write is not null && one.History.IsStale(write, reply.Contains, step.IsReread))
            .Contains(true) ? RequestResult.Stale : null;
    }

    private static string Accept(JourneyStep step, HttpReply reply)
    {
        step.FirstSuccess ??= reply;
        step.SignIns.ToList().ForEach(signIn => signIn.Confirm());
        return reply.Status;
    }

    private void DiscardSessions(JourneyStep step, bool when = true)
    {
        foreach (var signIn in when ? step.SignIns : [])
        {
            signIn.Discard(_sessions[signIn], wasAccepted: step.FirstSuccess is not null);
        }
    }
}
