using System.Text;

namespace ApiService.Cache;

/// <summary>The bodies of requests as UTF-8, whichever encoding their Content-Type names.</summary>
internal static class BodyText
{
    /// <summary>The body as UTF-8.</summary>
    /// <exception cref="BadHttpRequestException">The encoding is not known.</exception>
    public static Stream Utf8Of(HttpRequest request)
    {
        var charset = request.GetTypedHeaders().ContentType?.Charset.Value?.Trim('"');
        if (string.IsNullOrEmpty(charset) || charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase))
        {
            return request.Body;
        }

        try
        {
            // Bytes that are invalid in the encoding are refused, not replaced.
            var encoding = Encoding.GetEncoding(charset, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
            return Encoding.CreateTranscodingStream(request.Body, encoding, Encoding.UTF8, leaveOpen: true);
        }
        catch (ArgumentException exception)
        {
            throw new BadHttpRequestException(
                $"The encoding '{charset}' is not known: send charset=utf-8.", StatusCodes.Status415UnsupportedMediaType, exception);
        }
    }
}
