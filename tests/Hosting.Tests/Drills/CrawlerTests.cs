using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Drills.Caches;
using RedisTopologies.Hosting.Drills.Discovery;

namespace Hosting.Tests.Drills;

public sealed class CrawlerTests
{
    private const string Secret = "q8Zk3JxW9vT2mB7c";

    private readonly ConcurrentQueue<string> _received = [];

    [Fact]
    public async Task Only_safe_links_on_the_site_are_followed()
    {
        await using var other = await ServeAsync(_ => Results.Ok());
        var crawler = await CrawlAsync(request => request.Path.Value switch
        {
            "/" => Html($"""
                <a href="products?start=1&amp;size=2#top">Products</a> <a href="/old">Old</a> <a href="/logo.png">Logo</a>
                <a href="{other.Urls.First()}/linked">Other</a> <a href="{other.Urls.First()[5..]}/relative">Other</a>
                <a href="/away">Away</a>
                <a href="/Account/LogOff">Bye</a> <a href="/bye"><b>Sign</b> out</a> <a href="/?action=logout">Bye</a>
                <a href="/leave">Bye</a>
                <a href="/cache/clearAll">Go</a> <a href="/items/1" data-method="delete">Go</a> <a href="mailto:a@example.com">Mail</a>
                <a href="/dropdb">Go</a> <a href="/a?route=account/logout">Go</a> <a href="/orders/5">Cancel order</a>
                <script>const link = '<a href="/scripted">';</script> <form action="/search"></form> <form method="post"></form>
                """),
            "/old" => Results.Redirect("/new"),
            "/away" => Results.Redirect($"{other.Urls.First()}/redirected"),
            "/leave" => Results.Redirect("/sign-out"),
            _ => Results.NotFound(),
        });

        Assert.Equal(["GET /", "GET /products?start=1&size=2", "GET /old", "GET /away", "GET /leave", "GET /new"], _received);
        Assert.Empty(crawler.Limits);
    }

    [Theory]
    [InlineData("iso-8859-1", "iso-8859-1")]
    [InlineData("\"utf-16\"", "utf-16")]
    [InlineData("klingon", "utf-8")]
    public async Task A_page_is_decoded_with_its_charset(string charset, string encoding)
    {
        var page = System.Text.Encoding.GetEncoding(encoding).GetBytes("<a href=/café>A</a>");

        await CrawlAsync(request => request.Path == "/" ? Results.Bytes(page, $"text/html; charset={charset}") : Results.NotFound());

        Assert.Contains("GET /café", _received.Select(Uri.UnescapeDataString));
    }

    [Theory]
    [InlineData(null, "GET /", "GET /home")]
    [InlineData("/orders/{id}?do=view", "GET /", "GET /home", "GET /orders/5?do=view")]
    [InlineData("/stock/{sku}", "GET /", "GET /home", "GET /stock/1")]
    public async Task Only_the_start_page_and_confirmed_routes_are_requested(string? confirmed, params string[] expected)
    {
        const string document = """
            { "openapi": "3.0.1", "paths": { "/notify": { "get": {} },
              "/stock/{sku}": { "get": { "parameters": [{ "name": "sku", "in": "path" }] } } } }
            """;
        var crawler = await CrawlAsync(
            request => request.Path.Value switch
            {
                "/" => Results.Redirect("/home"),
                "/home" => Html($"<a href=/orders/5?do=view>A</a><a href=/orders/5?do=refund>B</a><a href=/share/{Secret}>C</a>"),
                "/openapi.json" => Results.Text(document),
                _ => Html("<a href=/deeper>D</a>"),
            },
            route => route == confirmed ? true : null);

        string[] offered = ["/notify", "/stock/{sku}", "/orders/{id}?do=view", "/orders/{id}?do=refund", "/share/{id}"];
        Assert.Equal(expected, _received);
        Assert.Equal(offered.Select(route => route == confirmed ? "/deeper" : route).Order(), crawler.Unconfirmed.Order());
    }

    [Fact]
    public async Task A_redirect_to_a_denied_route_is_not_followed()
    {
        await CrawlAsync(_ => Results.Redirect("/orders/1/refund"), route => route == "/orders/{id}/refund" ? false : null);

        Assert.Equal(["GET /"], _received);
    }

    [Fact]
    public async Task Cookies_are_kept_and_no_secret_is_saved()
    {
        var crawler = await CrawlAsync(request =>
        {
            request.HttpContext.Response.Cookies.Append("visitor", Secret);
            return request.Path == "/admin" ? Results.Redirect("/Account/Login")
                : request.Path != "/" ? Results.StatusCode(request.Cookies["visitor"] == Secret ? 204 : 400)
                : Html($$$"""
                    <a href="/admin">A</a> <a href="/feed?token=short">B</a> <a href="/share/{{{Secret}}}">C</a> <a href="/{{$guid}}">D</a>
                    <a href="/WeatherForecast/red-shoes-42?page=2">E</a> <form method="post" action="/cart?t={{{Secret}}}">
                    <input type="hidden" name="csrf" value="{{{Secret}}}"><input name="note&#10;DELETE /" value="{{{Secret}}}"></form>
                    """);
        });

        var file = RequestFile.Write("cache", [.. crawler.Visits.Select(visit => (visit.Site, visit.Saved))], [.. crawler.Suggestions]);

        Assert.Equal("/admin", Assert.Single(crawler.Visits, visit => !visit.IsSuccess).Target);
        Assert.DoesNotMatch(
            $@"{Secret}|short|\{{\$guid|\n(POST|DELETE)", file + string.Concat(crawler.Visits.Select(one => one.Request.Label)));
        Message.Names(file, "\nGET {{web}}/WeatherForecast/red-shoes-42?page=2", "// # @form 1", "// POST {{web}}/cart", "needs a login");
    }

    [Fact]
    public async Task Operations_use_real_items_and_survive_recursive_references()
    {
        const string document = """
            { "openapi": "3.0.1", "info": { "title": "Shop", "version": "1" }, "servers": [{ "url": "/api" }], "paths": {
              "/items/{itemId}": {
                "parameters": [{ "name": "itemId", "in": "path", "schema": { "$ref": "#/components/schemas/A" } }],
                "get": {}, "delete": {} },
              "/items": {
                "get": { "parameters": [
                  { "$ref": "#/components/parameters/P" }, { "name": "sort", "in": "query" },
                  { "name": "size", "in": "query", "required": true, "schema": { "type": "integer", "default": 20 } }] },
                "post": { "requestBody": { "content": { "application/json": { "schema": { "$ref": "#/components/schemas/Item" } } } } } },
              "/users/{owner}": { "get": { "parameters": [{ "name": "owner", "in": "path" }] } },
              "/items/reset": { "get": {} }, "/loop": { "$ref": "#/paths/~1loop" } },
              "components": { "parameters": { "P": { "$ref": "#/components/parameters/P" } }, "schemas": {
                "A": { "$ref": "#/components/schemas/B" }, "B": { "$ref": "#/components/schemas/A" },
                "Item": { "type": "object", "properties": { "parent": { "$ref": "#/components/schemas/Item" } } } } } }
            """;
        var crawler = await CrawlAsync(request =>
            Results.Text(request.Path == "/openapi/v1.json" ? document
                : request.Path == "/api/items" ? """{"data":[{"id":42,"owner":"ann"}]}"""
                : "{"));

        Assert.Equal(["GET /", "GET /api/items?size=20", "GET /api/items/42", "GET /api/users/ann"], _received);
        Assert.Equal(
            "GET /api/users/{owner} /api/users/{{value}}", $"{crawler.Visits[^1].Request.Label} {crawler.Visits[^1].Saved.Target}");
        Message.Names(
            RequestFile.Write("cache", [], [.. crawler.Suggestions]), "// DELETE {{web}}/api/items/1", """// {"parent":{}}""");
    }

    [Theory]
    [InlineData("wide", "100 URLs")]
    [InlineData("deep", "5 links")]
    [InlineData("nested", "2 MiB")]
    [InlineData("attributes", "2 MiB")]
    [InlineData("document", "nested too deeply")]
    public async Task Endless_input_reaches_a_limit(string kind, string limit)
    {
        static string Repeat(int count, Func<int, string> text) => string.Concat(Enumerable.Range(0, count).Select(text));
        var content = kind switch
        {
            "wide" => Repeat(50, index => $"<a href=page{index}/>Next</a>"),
            "deep" => "<a href=next/>Next</a>",
            "nested" => Repeat(500_000, _ => "<div>"),
            "attributes" => $"<a {Repeat(400_000, index => $"a{index} ")}>",
            _ => """{"openapi":"3.1.0","components":{"schemas":{"A":""" + Repeat(50_000, _ => """{"items":""")
                + "{" + new string('}', 50_004),
        };

        Message.Names(string.Join(' ', (await CrawlAsync(_ => Html(content))).Limits), limit);
    }

    [Theory]
    [InlineData("/items?size=5&api-version=1.0", null, "/items?size=5&api-version=1.0&drill={{$guid}}")]
    [InlineData("/items/7/price", null, "/items/{{$randomInt 1000 30000}}/price")]
    [InlineData("/weather/paris", "/weather/{city}", "/weather/{{$guid}}")]
    [InlineData("/search?q=hat&size=5", null, "/search?q={{$guid}}&size=5")]
    public void Variants_change_identifiers_but_not_amounts(string target, string? route, string last) =>
        Assert.Equal(last, UniqueRequests.Create(new("GET", target), route).Last().Request.Target);

    private static IResult Html(string text) => Results.Content(text, "text/html");

    private async Task<WebApplication> ServeAsync(Func<HttpRequest, IResult> respond)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.Run(context =>
        {
            if (!ApiOperation.DocumentPaths.Contains(context.Request.Path.Value))
            {
                _received.Enqueue($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
            }

            return respond(context.Request).ExecuteAsync(context);
        });
        await app.StartAsync();
        return app;
    }

    private async Task<Crawler> CrawlAsync(Func<HttpRequest, IResult> respond, Func<string, bool?>? isAllowed = null)
    {
        await using var app = await ServeAsync(respond);
        var crawler = new Crawler(new("web", app.Urls.First()), isAllowed ?? (_ => true), TimeProvider.System);
        await crawler.StartAsync(CancellationToken.None);
        while (!crawler.IsDone)
        {
            await crawler.VisitNextAsync(CancellationToken.None);
        }

        return crawler;
    }
}
