using System.Text;
using RedisTopologies.Hosting.Drills.Requests.HttpFiles;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Replaces the variables of a <see cref="DrillRequest"/>, and converts it to an HTTP message.</summary>
internal static class RequestMessages
{
    /// <summary>Returns the request with the values that a function provides for its variables.</summary>
    public static DrillRequest Fill(this DrillRequest request, Func<Placeholder, string?> getValue) => request with
    {
        Template = request.Template ?? request.Target,
        Target = Placeholder.Fill(request.Target, getValue),
        Headers = [.. request.Headers.Select(header => KeyValuePair.Create(header.Key, Placeholder.Fill(header.Value, getValue)))],
        Body = request.Body is null ? null : Placeholder.Fill(request.Body, getValue),
    };

    /// <summary>Creates a message, with new values for variables such as <c>{{$guid}}</c>.</summary>
    public static HttpRequestMessage CreateMessage(this DrillRequest request, string origin, TimeProvider time) =>
        request.Fill(new SystemVariables(time).GetValue).CreateMessage(origin);

    /// <summary>Creates a message without replacing variables.</summary>
    public static HttpRequestMessage CreateMessage(this DrillRequest request, string origin)
    {
        var body = request.Body?.Split(DrillRequest.FileMarker)
            .SelectMany((text, index) => Encoding.UTF8.GetBytes(text).Concat(request.Files.ElementAtOrDefault(index) ?? []));

        // Start the target with a slash, so that it can't change the host of the URL.
        var address = request.Target.StartsWith('/') ? origin + request.Target : $"{origin}/{request.Target}";
        var message = new HttpRequestMessage(new HttpMethod(request.Method), address)
        {
            Content = body is null ? null : new ByteArrayContent([.. body]),
            Headers = { ConnectionClose = !request.KeepsAlive },
        };
        foreach (var (name, text) in request.Headers.Where(one => !one.Key.Equals("Content-Length", StringComparison.OrdinalIgnoreCase)))
        {
            var value = text.ReplaceLineEndings(" ").Trim();
            value = name.Equals("Authorization", StringComparison.OrdinalIgnoreCase) ? EncodeBasic(value) : value;
            if (!message.Headers.TryAddWithoutValidation(name, value))
            {
                message.Content?.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return message;
    }

    /// <summary>
    /// Base64-encodes the credentials in an Authorization header of the form <c>Basic user:password</c> or <c>Basic user password</c>. Any
    /// other value is returned unchanged.
    /// </summary>
    private static string EncodeBasic(string value) =>
        value.Split(' ', 2, StringSplitOptions.TrimEntries) is [var scheme, var credentials]
        && scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && credentials.Split([' ', ':'], 2) is [var user, var password]
            ? $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password.TrimStart()}"))}"
            : value;
}
