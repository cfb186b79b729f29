using RedisTopologies.Hosting.Drills.Requests.HttpFiles;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Divides the requests of a file into sign-ins, journeys, and independent requests.</summary>
internal sealed class JourneyPlanner
{
    private readonly JourneyContext _context;
    private readonly List<FileRequest> _requests;
    private readonly HashSet<FileRequest> _tokenSources;
    private readonly Dictionary<FileRequest, HashSet<string>> _keys;
    private readonly List<SignIn> _signIns;

    /// <summary>Initializes a new instance, and marks the requests that would disturb a session as skipped.</summary>
    /// <param name="file">The file.</param>
    /// <param name="context">The destinations of its requests.</param>
    /// <param name="alwaysSignsIn">Whether a login is recognized by its path even in a file that uses no feature of journeys.</param>
    public JourneyPlanner(HttpFile file, JourneyContext context, bool alwaysSignsIn)
    {
        (_context, _requests) = (context, file.GetUsable());
        _tokenSources = [.. _requests.SelectMany(SignInRules.GetTokenSources)];
        _keys = _requests.ToDictionary(request => request, request => GetKeys(request.Request.Texts).ToHashSet());
        var usesPaths = alwaysSignsIn || file.Requests.Any(one => one.Dependencies.Any() || one.Expected.Count > 0);
        var logins = file.Requests
            .Where(one => one.SignsIn ?? (_tokenSources.Contains(one) || (usesPaths && SignInRules.LooksLikeSignIn(one.Request)))).ToList();
        SkipAfterUnusableLogins(file, logins);

        _requests = file.GetUsable();
        _signIns = [.. logins.Intersect(_requests).Select(login => new SignIn(GetClosure(login), context))];
        SkipDisturbances();
        _requests = file.GetUsable();
    }

    private IEnumerable<FileRequest> Recurring => _requests.Except(_signIns.SelectMany(signIn => signIn.Steps));

    /// <summary>Returns groups of requests that run in order. The results of a group belong to the resource of its last request.</summary>
    public List<List<FileRequest>> Group()
    {
        List<List<FileRequest>> groups = [];
        foreach (var request in Recurring)
        {
            var predecessors = GetPredecessors(request).ToHashSet();
            var joined = groups.FindAll(predecessors.Overlaps);
            groups.RemoveAll(joined.Contains);
            groups.Add([.. _requests.Intersect(joined.SelectMany(group => group)), request]);
        }

        return groups;
    }

    /// <summary>Creates the traffic for a group.</summary>
    /// <param name="group">The requests.</param>
    /// <param name="labels">The unique label of each request.</param>
    /// <param name="visitor">The cookies of the requests that need no sign-in.</param>
    public ITraffic Create(List<FileRequest> group, IReadOnlyDictionary<FileRequest, string> labels, Visitor visitor)
    {
        var steps = group.ConvertAll(one => new JourneyStep(labels[one], one, GetSignIns(one), GetExpectations(one)));
        if (steps is [{ SignIns: [], Expectations: [], Source: var only }])
        {
            return new SingleRequest(
                labels[only], only.Request, _context.Origins[only], only.KeepsCookies ? visitor : Visitor.WithoutCookies, _context.Time);
        }

        var rereads =
            from step in steps
            let written = step.Expectations.Where(one => one.Writer is not null).ToArray()
            where written.Length > 0 && step.Source.Request.Method == "GET" && _keys[step.Source].Count == 0
            where !step.Source.Request.Texts.SelectMany(text => GetReferences(step.Source, text)).Intersect(@group).Any()
            select new JourneyStep($"{step.Label} (before writing)", step.Source, step.SignIns, written) { IsReread = true };
        return new Journey([.. rereads, .. steps], visitor, _context);
    }

    private static IEnumerable<string> GetKeys(IEnumerable<string> texts) =>
        texts.SelectMany(Placeholder.FindAll).Select(variable => variable.Key).OfType<string>();

    private static IEnumerable<FileRequest> GetReferences(FileRequest request, string text) =>
        RequestVariable.FindAll(text).Select(variable => request.References[variable.Request]);

    /// <summary>Skips the requests that would use the cookies of a skipped login, because they might succeed anonymously.</summary>
    private static void SkipAfterUnusableLogins(HttpFile file, List<FileRequest> logins)
    {
        var referenced = file.Requests.SelectMany(one => one.References.Values).ToHashSet();
        foreach (var request in file.Requests.Except(logins).Where(SignInRules.UsesStoredCookies))
        {
            var login = logins.Find(one => one.Page == request) ?? logins.FindLast(one => one.Line < request.Line);
            request.Error ??= login?.Error is null || referenced.Contains(login)
                ? null
                : $"it belongs to the sign-in in line {login.Line}, which is skipped";
        }
    }

    /// <summary>Skips sign-outs, and logins that nothing uses. If no login is used, they're all ordinary requests.</summary>
    private void SkipDisturbances()
    {
        var signOuts = Recurring.Where(one => SignInRules.LooksLikeSignOut(one.Request) && GetSignIns(one).Length > 0).ToList();
        var used = Recurring.Except(signOuts).SelectMany(GetSignIns).ToHashSet();
        if (used.Count > 0)
        {
            signOuts.ForEach(one => one.Error = "it would end the session. To sign in every second, add '# @sign-in false' to the login");
            _signIns.SelectMany(one => one.Steps).Except(used.SelectMany(one => one.Steps)).ToList()
                .ForEach(one => one.Error = "no request uses this sign-in. To send it every second, add '# @sign-in false'");
        }

        _signIns.RemoveAll(signIn => !used.Contains(signIn));
    }

    /// <summary>Returns the direct and indirect dependencies of a request in order, followed by the request.</summary>
    private FileRequest[] GetClosure(FileRequest request)
    {
        // Adjacent requests with '# @sign-in' are steps of the same sign-in.
        HashSet<FileRequest> needed =
            [request, .. GetEarlier(request).Reverse().TakeWhile(other => other.SignsIn == true && !_tokenSources.Contains(other))];
        foreach (var other in Enumerable.Reverse(_requests).Where(needed.Contains))
        {
            needed.UnionWith(other.Dependencies);
        }

        return [.. _requests.Where(needed.Contains)];
    }

    private IEnumerable<FileRequest> GetEarlier(FileRequest request) => _requests.TakeWhile(other => other != request);

    private SignIn[] GetSignIns(FileRequest request)
    {
        // A login form at the end of a file must be meant for the requests before it.
        var latest = _signIns.FindLast(one => one.Steps[^1].Line < request.Line)
            ?? (_signIns is [var only] && _requests[^1].Form is not null && only.Steps[^1] == _requests[^1] ? only : null);
        var usesCookies = latest is not null && !_tokenSources.Contains(latest.Steps[^1]) && SignInRules.UsesStoredCookies(request);
        return
        [
            .. request.Dependencies
                .Select(other => latest?.Steps.Contains(other) == true ? latest : _signIns.Find(one => one.Steps.Contains(other)))
                .Append(usesCookies ? latest : null).OfType<SignIn>().Distinct(),
        ];
    }

    /// <summary>Finds the writer of each expected text: the last request that sends or returns one of its values.</summary>
    private Expectation[] GetExpectations(FileRequest request) =>
    [
        .. from text in request.Expected
           let keys = GetKeys([text]).ToArray()
           let references = GetReferences(request, text).ToArray()
           let writers = GetEarlier(request).Intersect(Recurring).Where(other => references.Contains(other) || _keys[other].Overlaps(keys))
           select new Expectation(
               text, writers.OrderBy(other => references.Contains(other) || other.Request.Method != "GET").LastOrDefault()),
    ];

    private IEnumerable<FileRequest> GetPredecessors(FileRequest request)
    {
        var (signIns, earlier) = (GetSignIns(request), GetEarlier(request).Intersect(Recurring).ToList());
        var checksText = _requests.Exists(other => other.Expected.Count > 0);
        FileRequest?[] predecessors =
        [
            .. request.Dependencies,
            .. GetExpectations(request).Select(one => one.Writer ?? earlier.FindLast(other => other.Request.Method != "GET")),
            .. earlier.Where(other => checksText && _keys[other].Overlaps(_keys[request])),
            earlier.FindLast(other => other.SignsIn == false),

            // Reads in one session don't have to wait for each other, and a slow one would keep the others from meeting a fault.
            .. earlier.Where(other => (request.Request.Method != "GET" || other.Request.Method != "GET")
                && _context.Origins[other] == _context.Origins[request] && signIns.Intersect(GetSignIns(other)).Any()),
        ];
        return predecessors.OfType<FileRequest>();
    }
}
