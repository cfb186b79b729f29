using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills.Requests;

public sealed class JourneyTests : IAsyncLifetime, IDisposable
{
    private const string FormLogin = "GET /login|# @form\nPOST /login\n\npassword=right|GET /account";
    private const string PlainLogin = "POST /login\n\npassword=right|GET /account";
    private const string TokenLogin =
        "# @name a\n# @resource identity\nPOST /token\n\npassword=right|GET /account\nAuthorization: {{a.response.body.$.token}}";

    private const string ReadYourWrite = "@value = {{$guid}}\nPUT /value\n\n{{value}}|# @expect {{value}}\nGET /value";
    private const string Forms = """
        <form action=/search><input name=q></form>
        <form method=post action=/value?state=1 id=cart>
          <input type=hidden name=_handler value=add><input type=hidden name=token value="a+&amp;"><input name=count value=1>
          <input type=checkbox name=off><input name=disabled disabled><select name=size><option>S<option selected>M</select>
        </form>
        """;

    private readonly PlannedFile _file = new();
    private readonly WebApplication _app;
    private readonly List<string> _received = [];
    private string _session = "first";
    private string _value = "none";
    private string? _cached;
    private string? _failing;
    private int _logins;

    public JourneyTests()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0", "http://127.0.0.1:0", "http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            await Respond(context, await reader.ReadToEndAsync(context.RequestAborted)).ExecuteAsync(context);
        });
    }

    public async Task InitializeAsync()
    {
        await _app.StartAsync();
        _file.Ports = (new Uri(_app.Urls.First()).Port, new Uri(_app.Urls.ElementAt(1)).Port);
    }

    public async Task DisposeAsync() => await _app.DisposeAsync();

    public void Dispose() => _file.Dispose();

    [Theory]
    [InlineData(FormLogin)]
    [InlineData(PlainLogin)]
    [InlineData(PlainLogin + "?otherwise=/")]
    [InlineData(TokenLogin)]
    public async Task A_journey_signs_in_once_and_again_when_its_session_is_lost(string file)
    {
        Plan(file);
        Assert.Equal(["200", "200"], (await Task.WhenAll(_file.RunAsync(), _file.RunAsync())).SelectMany(pass => pass));
        Assert.Equal(1, _logins);

        (_session, _failing) = ("second", "POST");
        Assert.Equal([RequestResult.SignedOut], await _file.RunAsync());
        Assert.Matches("^can't sign in: POST /.* returns 500$", Assert.Single(await _file.RunAsync()));

        _failing = null;
        Assert.Equal(["200"], await _file.RunAsync());
        Assert.Equal(2, _logins);
    }

    [Theory]
    [InlineData(FormLogin, "check the credentials")]
    [InlineData(TokenLogin, "returns 401; check the credentials")]
    [InlineData("POST /quiet/login|GET /account", "still asks for a login")]
    public async Task A_wrong_password_is_evident_and_is_tried_only_twice(string file, string status)
    {
        Plan(file.Replace("right", "wrong", StringComparison.Ordinal));

        while (_file.Seconds < 60)
        {
            var result = new RequestResult(0, 0, Assert.Single(await _file.RunAsync()));
            Message.Names(result.Status!, status);
            Assert.True(result is { IsResponse: true, IsSuccess: false });
        }

        Assert.Equal(2, _logins);
    }

    [Fact]
    public async Task A_sign_in_without_a_response_does_not_show_that_the_app_has_started()
    {
        Plan("# @sign-in\nPOST /abort|GET /account");

        Assert.False(new RequestResult(0, 0, Assert.Single(await _file.RunAsync())).IsResponse);
    }

    [Fact]
    public async Task A_forbidden_request_neither_ends_the_session_nor_blocks_others()
    {
        Plan($"{FormLogin}|GET /forbidden|GET /account");

        while (_file.Seconds < 15)
        {
            Assert.Equal(["200", "403", "200"], await _file.RunAsync());
        }

        Assert.Equal(1, _logins);
    }

    [Theory]
    [InlineData("")]
    [InlineData("2")]
    [InlineData("cart")]
    [InlineData("add")]
    public async Task A_form_is_submitted_with_its_own_fields_and_those_in_the_body(string selector)
    {
        Plan("@count = 2&3\nGET /redirect?to=/forms|# @form " + selector + "\nPOST /value\n\ncount={{count}}");

        Assert.Equal(["200", "200"], await _file.RunAsync());
        Assert.Equal(("/value?state=1", "_handler=add&token=a%2B%26&size=M&count=2%263"), (_received[^1], _value));
    }

    [Theory]
    [InlineData("GET /forbidden|# @form\nPOST /value", "isn't sent, because GET /forbidden fails")]
    [InlineData("GET /limited|# @form\nPOST /value", "isn't sent, because GET /limited returns 429")]
    [InlineData("GET /forms|# @form 3\nPOST /value", "isn't sent, because GET /forms has no matching form")]
    [InlineData("GET /account|# @form\nPOST /value", RequestResult.NeedsLogin)]
    [InlineData("# @name a\nGET /value|GET /{{a.response.body.id}}", "isn't sent, because a.response.body.id has no value")]
    [InlineData("# @expect other\nGET /value", RequestResult.LacksText)]
    public async Task A_step_that_cannot_be_completed_fails(string file, string status)
    {
        Plan(file);

        Assert.Equal(status, (await _file.RunAsync())[^1]);
        Assert.Single(_received);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task A_response_leads_only_to_resources_of_the_application(int listener, bool isFollowed)
    {
        var redirect = $"GET /redirect?to={_app.Urls.ElementAt(listener)}/value";
        Plan("# @name a\n" + redirect + "|GET {{a.response.headers.Location}}|# @expect none\n" + redirect);

        await _file.RunAsync();

        Assert.Equal(isFollowed ? 2 : 0, _received.Count(path => path == "/value"));
    }

    [Fact]
    public async Task A_lost_invalidation_is_found_before_the_next_write_hides_it()
    {
        Plan(ReadYourWrite);
        Assert.Equal(["200", "200", "200"], await _file.RunAsync());
        var old = _value;

        // The app bypasses its cache during an outage, and uses the old entry afterward.
        Assert.Equal(["200", "200", "200"], await _file.RunAsync());
        _cached = old;

        Assert.Equal([RequestResult.Stale, "200", "200"], await _file.RunAsync());
    }

    [Fact]
    public async Task A_read_may_return_a_later_write_but_not_an_earlier_one()
    {
        Plan(ReadYourWrite);
        Assert.Equal(["200", "200", "200"], await _file.RunAsync(_ => _file.RunAsync()));

        var old = _value;
        Assert.Equal(["200", "200", RequestResult.Stale], await _file.RunAsync(_ => Task.FromResult(_cached = old)));
    }

    [Fact]
    public async Task A_failed_write_and_lost_data_are_not_stale()
    {
        Plan(ReadYourWrite);
        await _file.RunAsync();

        _failing = "PUT";
        Assert.Equal(["200", "500", "isn't sent, because PUT /value fails"], await _file.RunAsync());
        _failing = null;
        Assert.Equal(["200", "200", "200"], await _file.RunAsync());
        _value = "none";
        Assert.Equal(["200", "200", "200"], await _file.RunAsync());
    }

    [Fact]
    public async Task A_lost_session_fails_one_step_and_skips_those_that_depend_on_it()
    {
        Plan($"{PlainLogin}|# @form\nPOST /value");
        await _file.RunAsync();
        _session = "second";

        var statuses = await _file.RunAsync();

        Assert.Equal([RequestResult.SignedOut, "isn't sent, because GET /account is signed out"], statuses);
        Assert.True(new RequestResult(0, 0, statuses[^1]) is { IsSkipped: true, LacksSession: true });
    }

    private void Plan(string sections) =>
        _file.Plan(sections.Replace("|", "\n###\n", StringComparison.Ordinal), new() { IsStandalone = true });

    private IResult Respond(HttpContext context, string body)
    {
        var (request, path) = (context.Request, context.Request.Path.Value);
        lock (_received)
        {
            _received.Add(path + request.QueryString);
        }

        switch (request.Method, path)
        {
            case var (method, _) when method == _failing:
                return Results.StatusCode(500);
            case (_, "/abort"):
                context.Abort();
                break;
            case (not "GET", "/value"):
                (_value, _cached) = (body, null);
                break;
            case ("POST", _):
                Interlocked.Increment(ref _logins);
                if (body == "password=right")
                {
                    context.Response.Cookies.Append(path == "/login" ? "session" : "unused", _session);
                    return Results.Json(new { token = _session });
                }

                break;
        }

        return path switch
        {
            "/login" => Results.Text("<form method=post><input type=password name=password></form>"),
            "/token" => Results.Unauthorized(),
            "/account" when (request.Cookies["session"] ?? request.Headers.Authorization) != _session =>
                Results.Redirect(request.Query["otherwise"].FirstOrDefault() ?? "/login"),
            "/forbidden" => Results.StatusCode(403),
            "/limited" => Results.StatusCode(429),
            "/redirect" => Results.Redirect(request.Query["to"]!),
            "/forms" => Results.Text(Forms),
            _ => Results.Text(_cached ?? _value),
        };
    }
}
