using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Assembles the body of a request from its lines.</summary>
internal static partial class HttpBody
{
    [GeneratedRegex(@"^<(?<variables>@\w*)?\s+(?<path>\S.*)$", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex FileLine { get; }

    /// <summary>Returns the request with the body of a section.</summary>
    /// <exception cref="UnusableRequestException">A variable or a file is missing.</exception>
    public static DrillRequest AddTo(DrillRequest request, HttpSection section, FileVariables variables, HttpDirectory directory)
    {
        List<byte[]> files = [];
        string ReadLine(string line)
        {
            if (FileLine.Match(line.Trim()) is not { Success: true, Groups: var parts })
            {
                return line;
            }

            var path = directory.Find(variables.Resolve(parts["path"].Value))
                ?? throw new UnusableRequestException("the file that contains its body doesn't exist");
            var bytes = HttpDirectory.ReadBytes(path);
            variables.CountReplacement(bytes.Length);
            if (parts["variables"].Success)
            {
                return HttpDirectory.ReadText(path);
            }

            files.Add(bytes);
            return DrillRequest.FileMarker;
        }

        var body = string.Join('\n', section.Body.Select(ReadLine)).Trim();
        body = request switch
        {
            _ when body.Length == 0 => null,
            _ when section.GetDirective("form") is not null =>
                Placeholder.Replace(JoinFields(body), variable => $"{variable with { IsEncoded = true }}"),
            _ when request.HasHeader("X-Request-Type", "GraphQL") => WrapGraphQl(variables.Resolve(body)),
            _ when request.HasHeader("Content-Type", DrillRequest.FormType) => JoinFields(body),
            _ when request.HasHeader("Content-Type", "multipart/") => body.ReplaceLineEndings("\r\n") + "\r\n",
            _ when request.HasHeader("Content-Type", "application/x-ndjson") => body + "\n",
            _ => body,
        };
        return request with { Body = body is null ? null : variables.Resolve(body), Files = files };
    }

    private static string JoinFields(string body) => string.Join('&', body
        .Split(['\n', '&'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Select(field => string.Join('=', field.Split('=', 2, StringSplitOptions.TrimEntries))));

    /// <summary>Converts a query, and the variables that follow it after an empty line, to JSON.</summary>
    private static string WrapGraphQl(string body)
    {
        var parts = body.Split("\n\n", 2);
        var query = JsonEncodedText.Encode(
            Placeholder.Replace(parts[0], variable => $"{variable with { Key = null }}"), JavaScriptEncoder.UnsafeRelaxedJsonEscaping);
        return $$"""{ "query": "{{query}}", "variables": {{parts.ElementAtOrDefault(1) ?? "{}"}} }""";
    }
}
