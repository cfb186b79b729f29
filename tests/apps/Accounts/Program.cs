// An app with a cookie login, bearer tokens, and a cached note. These arguments plant bugs:
//   loses-invalidations   ignores a failure to update the cached note
//   loses-users           stores its users in Redis only at startup
using System.Net;
using System.Security.Claims;
using Accounts;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Caching.Distributed;
using StackExchange.Redis;

const string scheme = CookieAuthenticationDefaults.AuthenticationScheme;
var builder = WebApplication.CreateBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddStackExchangeRedisCache(options =>
    (options.Configuration, options.InstanceName) = (builder.Configuration.GetConnectionString("cache"), builder.Configuration["PREFIX"]));
builder.Services.AddAntiforgery().AddAuthorization().AddAuthentication(scheme).AddCookie(options => options.LoginPath = "/login");
builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
builder.Services.AddOptions<CookieAuthenticationOptions>(scheme)
    .Configure<IDistributedCache>((options, store) => options.SessionStore = new TicketStore(store));

var app = builder.Build();
var cache = app.Services.GetRequiredService<IDistributedCache>();
var (note, losesUsers, losesInvalidations) = ("none", args.Contains("loses-users"), args.Contains("loses-invalidations"));
if (losesUsers)
{
    await cache.SetStringAsync("users", "ann");
}

app.UseAntiforgery();
app.MapGet("/login", (HttpContext context) => ShowLogin(context));
app.MapPost("/login", async (HttpContext context, [FromForm] string user, [FromForm] string password) =>
{
    if (!await IsValidAsync(user, password))
    {
        return ShowLogin(context);
    }

    await context.SignInAsync(new(new ClaimsIdentity([new(ClaimTypes.Name, user)], scheme)));
    return Results.Redirect("/note");
});
app.MapGet("/note", async (HttpContext context, CancellationToken _) =>
    ShowForm(context, $"<textarea name=text>{WebUtility.HtmlEncode(await ReadAsync())}</textarea>")).RequireAuthorization();
app.MapPost("/note", ([FromForm] string text) => WriteAsync(text)).RequireAuthorization();

app.MapPost("/api/tokens", async (Dictionary<string, string> body) =>
{
    if (!await IsValidAsync(body["user"], body["password"]))
    {
        return Results.Unauthorized();
    }

    var token = Guid.NewGuid();
    await cache.SetStringAsync($"token:{token}", body["user"], TicketStore.Lifetime);
    return Results.Ok(new { token });
});
var api = app.MapGroup("/api/note").AddEndpointFilter(async (context, next) =>
    $"{context.HttpContext.Request.Headers.Authorization}".Split(' ') is ["Bearer", var token]
    && await cache.GetAsync($"token:{token}") is not null
        ? await next(context)
        : Results.Unauthorized());
api.MapGet("/", ReadAsync);
api.MapPut("/", (Dictionary<string, string> body) => WriteAsync(body["text"]));
await app.RunAsync();

async Task<bool> IsValidAsync(string user, string password) =>
    password == "secret-password" && user == (losesUsers ? await cache.GetStringAsync("users") : "ann");

async Task<string> ReadAsync() => await cache.GetStringAsync("note") ?? note;

async Task WriteAsync(string text)
{
    try
    {
        await cache.SetStringAsync("note", text);
    }
    catch (RedisException) when (losesInvalidations)
    {
        // The cache keeps the previous note.
    }

    note = text;
}

static IResult ShowLogin(HttpContext context) => ShowForm(context, "<input name=user><input name=password type=password>");

static IResult ShowForm(HttpContext context, string fields)
{
    var tokens = context.RequestServices.GetRequiredService<IAntiforgery>().GetAndStoreTokens(context);
    return Results.Content(
        $"<form method=post><input type=hidden name={tokens.FormFieldName} value={tokens.RequestToken}>{fields}</form>", "text/html");
}
