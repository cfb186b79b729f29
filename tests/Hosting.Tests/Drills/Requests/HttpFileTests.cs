using System.Text;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Requests.HttpFiles;

namespace Hosting.Tests.Drills.Requests;

public sealed class HttpFileTests : IDisposable
{
    private readonly PlannedFile _file = new();

    public void Dispose() => _file.Dispose();

    [Theory]
    [InlineData("\n", "utf-8")]
    [InlineData("\r\n", "utf-16")]
    public async Task A_file_yields_its_requests_without_their_hosts(string lineEnding, string encoding)
    {
        var requests = _file.Plan("""
            @port = 5180
            @Api_HostAddress = http://localhost:{{port}}

            # Lists the products.
            GET {{Api_HostAddress}}/products
                ?page=2
                &key={{ token }}
            Accept: application/json

            ###

            // The host of this request is in an environment file.
            # @name order
            POST {{gateway}}/orders/{{$randomInt 7 8}} HTTP/1.1
            Content-Type: application/json
            Authorization: Bearer {{token}}

            // A comment before the body.
            {
              "id": "{{$guid}}"
            }

            # A comment after the body.
            ### The last section has no method.
            @token=secret
            https://localhost:7001/{{token}}
            ###
            """.ReplaceLineEndings(lineEnding), encoding: Encoding.GetEncoding(encoding));

        using var post = requests[1].CreateMessage("http://localhost:1", TimeProvider.System);
        Assert.Equal(("/products?page=2&key=secret", "/secret"), (requests[0].Target, requests[2].Target));
        Assert.Equal(["GET /products", "POST /orders/{{$randomInt 7 8}}", "GET /{{token}}"], requests.Select(request => request.Label));
        Assert.Equal(("http://localhost:1/orders/7", "Bearer secret"), ($"{post.RequestUri}", $"{post.Headers.Authorization}"));
        Assert.Equal("application/json", post.Content!.Headers.ContentType!.MediaType);
        Assert.Matches("""^\{\s+"id": "[0-9a-f-]{36}"\s+\}$""", await post.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("secret", "line 1", "expected a request")]
    [InlineData("GET https://example.com/secret", "line 1", "another machine")]
    [InlineData("GET http://localhost:secret@example.com/", "another machine")]
    [InlineData("GET /a\nAuthorization: secret {{login.response.body.$.token}}", "GET /a", "@name login")]
    [InlineData("GET /a?secret={{api-key}}", "'api-key'", "http-client.env.json.user", "DRILL_VAR_API_KEY")]
    [InlineData("GET /a\nKey: {{secret0123456789012345678901234567890}}", "double braces")]
    [InlineData("GET /a\nKey: {{$dotenv NO_SUCH_KEY}}", "NO_SUCH_KEY", ".env")]
    [InlineData("POST /\n{ \"secret\": 1 }", "line 2", "empty line")]
    [InlineData("POST /\n\n< ./secret.json", "doesn't exist")]
    [InlineData("# @resource web\nGET /", "'web'", "api, identity")]
    [InlineData("# @name a\nGET /a\nKey: {{$aadToken secret}}\n###\nGET /b?{{a.response.body.id}}", "$aadToken", "GET /b", "on 'a'")]
    [InlineData("# @name a\nGET /a?{{a.response.body.id}}", "its own response")]
    [InlineData("@a = {{a}}{{a}}{{a}}{{a}}{{a}}{{a}}{{a}}{{a}}\nGET /{{a}}", "line 2", "itself")]
    public void An_unusable_request_is_skipped_by_name_and_is_an_error_only_if_nothing_remains(string text, params string[] terms)
    {
        var error = Assert.Throws<DistributedApplicationException>(() => _file.Plan(text));
        _file.Plan($"{text}\n###\nGET /usable");

        Assert.Equal(["api: GET /usable"], _file.Outline);
        Assert.All([error.Message, string.Join(' ', _file.Warnings)], message =>
        {
            Message.Names(message, ["Api.http", .. terms]);
            Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("text/plain", "{{$datetime iso8601 1 d}} {{$timestamp -5 s}}", "2030-01-03T03:04:05.000Z 1893553440")]
    [InlineData("text/plain", "{{$datetime 'YYYY-MM-DD' 1 M}} {{$datetime \"dd/MM/yyyy\"}}", "2030-02-02 02/01/2030")]
    [InlineData("text/plain", "< ./body.txt\n<@ ./body.txt", "{{name}}\na&b")]
    [InlineData("text/plain", "a\n\n> {%\nclient.log(1);\n%}", "a")]
    [InlineData("application/x-www-form-urlencoded", "a=1\n&b={{%name}}", "a=1&b=a%26b")]
    [InlineData("multipart/form-data; boundary=x", "--x\n\n< body.txt\n--x--", "--x\r\n\r\n{{name}}\r\n--x--\r\n")]
    [InlineData("application/json\nX-Request-Type: GraphQL", "{ a }\n\n{\"b\":1}", """{ "query": "{ a }", "variables": {"b":1} }""")]
    public async Task A_body_is_sent_as_the_editors_send_it(string type, string body, string expected)
    {
        _file.Write("app/body.txt", "{{name}}");

        using var message = _file.Plan($"@name = a&b\npost /\nAuthorization: Basic ann pass\nContent-Type: {type}\n\n{body}")[0]
            .CreateMessage("http://localhost", _file);

        Assert.Equal((expected, "Basic YW5uOnBhc3M="), (await message.Content!.ReadAsStringAsync(), $"{message.Headers.Authorization}"));
    }

    [Theory]
    [InlineData(null, "/file/user/dev/shared/code/dotenv")]
    [InlineData("test", "/file/private/7/shared/code/dotenv")]
    public void Variables_come_from_the_most_specific_source(string? environment, string target)
    {
        _file.Write("http-client.env.json", """
            { "$shared": { "c": "shared", "d": "shared" }, "dev": { "a": "dev", "b": "dev", "c": "dev" }, "test": { "c": 7 }, }
            """);
        _file.Write("http-client.env.json.user", """{ "dev": { "b": "user" } }""");
        _file.Write("http-client.private.env.json", """{ "test": { "b": "private" } }""");
        _file.Write(".vscode/settings.json", """{ /* Comment */ "rest-client.environmentVariables": { "$shared": { "e": "code" } } }""");
        _file.Write("app/.env", "KEY=\"dotenv\" # Comment\r\n");

        var requests = _file.Plan("@a = file\nGET /{{a}}/{{b}}/{{c}}/{{d}}/{{e}}/{{$dotenv KEY}}", new() { HttpEnvironment = environment });

        Assert.Equal(target, requests[0].Target);
        Assert.Throws<DistributedApplicationException>(() => _file.Plan("GET /", new() { HttpEnvironment = "typo" }));
    }

    [Fact]
    public void The_process_environment_supplies_secrets()
    {
        var environment = new HttpEnvironment(new(_file.Directory.Path), name: null, Assert.Fail) { GetProcessVariable = name => name };

        var file = new HttpFile("Api.http", "@api-key = placeholder\nGET /{{api-key}}/{{$processEnv A}}/{{$dotenv B}}", environment);

        Assert.Equal("/DRILL_VAR_API_KEY/A/B", file.Requests[0].Request.Target);
    }

    [Theory]
    [InlineData("GET localhost:5002/a", "api: GET /a")]
    [InlineData("GET /a|GET localhost:5002/b|# @resource identity\nGET /c", "api: GET /a", "identity: GET /b", "identity: GET /c")]
    [InlineData("POST /login|GET /a|GET /a", "api: POST /login", "api: GET /a", "api: GET /a (2)")]
    [InlineData("GET /public|# @sign-in\nPOST /enter|GET /a|GET /b|POST /logout", "api: GET /public", "api: GET /a", "api: GET /b")]
    [InlineData("# @sign-in false\nPOST /login|GET /a|POST /logout", "api: POST /login, GET /a, POST /logout")]
    [InlineData("GET /b?{{a.response.body.id}}|# @name a\nPOST /a|GET /c", "api: POST /a, GET /b", "api: GET /c")]
    [InlineData("POST /t\n\n> {% client.global.set('t', response.body.t); %}|GET /a\nAuthorization: {{t}}", "api: GET /a")]
    [InlineData("GET /public|GET /login|# @form\nPOST /login\n\np={{missing}}|GET /a", "api: GET /public")]
    public void Requests_are_grouped_by_their_dependencies_and_resources(string sections, params string[] outline)
    {
        _file.Plan(sections.Replace("|", "\n###\n", StringComparison.Ordinal));

        Assert.Equal(outline, _file.Outline);
    }

    [Theory]
    [InlineData("C:/Program Files/Git/api/git/items?key=1")]
    [InlineData(@"api;C:\Program Files\Git\api\git\items")]
    public void A_path_that_Git_Bash_rewrote_is_explained(string text) => Message.Names(
        Assert.Throws<DistributedApplicationException>(() => DrillRequest.Parse(text)).Message, "Git Bash", "\"GET /api/git/items\"");

    [Fact(Timeout = 120_000)]
    public Task Random_files_neither_crash_nor_hang() => Task.Run(() =>
    {
        string[] parts =
        [
            "\n###\nGET /", "\n###\n# @name a\nPOST /login", "\n###\n# @name b\nPUT {{x}}", "\n###\n# @form\nPOST /", "\n###\nGET /logout",
            "\n# @expect ", "\n# @sign-in\n", "\n# @sign-in false\n", "\n# @resource identity\n", "\n@x = ", "\n@y = {{x}}{{%x}}",
            "\nAuthorization: Basic ", "\nX-Request-Type: GraphQL", "\n\n", "\r", "\n< ", "\n<@ Api.http\n", "\n> {%", "%}", "{{", "}}",
            "{{x}}", "{{%y}}", "{{a.response.body.$.t}}", "{{b.request.headers.c}}", "{{a.response.body.", "[?(@.", "[", "'", "\\", "%",
            "{{$guid}}", "{{$datetime '", "' 999999999 y}}", "{{$randomInt 9 -9}}", "{{$dotenv ", "http://", "@", ":", "?", "\0", "é", " ",
        ];
        Assert.All(Enumerable.Range(0, 1000), seed =>
        {
            var random = new Random(seed);
            var text = string.Concat(random.GetItems(parts, random.Next(60)));
            var failure = Record.Exception(() => Array.ForEach(_file.Plan(text), request =>
            {
                using var message = request.CreateMessage("http://localhost:5001", _file);
                Assert.Equal("localhost:5001", message.RequestUri!.Authority);
            }));
            Assert.True(failure is null or DistributedApplicationException, $"Seed {seed}: {failure}");
        });
    });

    [Fact]
    public void Variables_that_multiply_hit_a_limit()
    {
        var levels = Enumerable.Range(1, 7).Select(level => $"@v{level} = {string.Concat(Enumerable.Repeat($"{{{{v{level - 1}}}}}", 99))}");

        var error = Assert.Throws<DistributedApplicationException>(() => _file.Plan(string.Join('\n', levels) + "\n@v0 =\nGET /{{v7}}"));

        Message.Names(error.Message, "50,000");
    }
}
