using System.Text;

namespace ApiService.Cache;

/// <summary>Transcodes request bodies to UTF-8 from the charset specified in the Content-Type header.</summary>
internal static class BodyEncoding
{
    /// <summary>Returns the request body as a UTF-8 stream.</summary>
    /// <exception cref="BadHttpRequestException">The charset is not supported.</exception>
    public static Stream GetUtf8Stream(HttpRequest request)
    {
        var charset = request.GetTypedHeaders().ContentType?.Charset.Value?.Trim('"');
        if (string.IsNullOrEmpty(charset) || charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase))
        {
            return request.Body;
        }

        try
        {
            // Throw on invalid byte sequences instead of substituting a replacement character.
            var encoding = Encoding.GetEncoding(charset, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
            return Encoding.CreateTranscodingStream(request.Body, encoding, Encoding.UTF8, leaveOpen: true);
        }
        catch (ArgumentException exception)
        {
            throw new BadHttpRequestException(
                $"The charset '{charset}' is not supported. Use charset=utf-8.", StatusCodes.Status415UnsupportedMediaType, exception);
        }
    }
}
