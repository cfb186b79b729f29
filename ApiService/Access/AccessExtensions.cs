using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using RedisLib;

namespace ApiService.Access;

/// <summary>Restricts the API to callers that have its key or, in a local run, to the user of this machine.</summary>
/// <remarks>Every route is restricted unless it calls <c>AllowAnonymous</c>.</remarks>
internal static class AccessExtensions
{
    private const string KeySetting = "Access:Key";
    private const string LocalSetting = "Access:Local";
    private const string KeyNeeded = $"Send the API key in the {ApiKey.Header} header.";

    /// <summary>Registers the key. Only a run that is declared as local can start without one.</summary>
    /// <exception cref="RedisConfigurationException">The key is missing or invalid.</exception>
    public static void AddAccess(this WebApplicationBuilder builder)
    {
        var text = builder.Configuration[KeySetting];
        if (text is null && bool.TryParse(builder.Configuration[LocalSetting], out var isLocal) && isLocal)
        {
            return;
        }

        builder.Services.AddSingleton(ApiKey.Parse(text) ?? throw new RedisConfigurationException(
            KeySetting,
            $"set a key of at least {ApiKey.MinLength} printable ASCII characters, without spaces. "
            + $"To serve only this machine without a key, remove the setting and set {LocalSetting} to true."));
    }

    /// <summary>Adds the middleware that rejects other callers. Call this method after routing is added.</summary>
    public static void UseAccess(this WebApplication app)
    {
        var key = app.Services.GetService<ApiKey>();
        app.Use((context, next) =>
        {
            var allowsAnonymous = context.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null;
            if (key is null && LocalRequests.FindError(context, allowsAnonymous) is { } error)
            {
                return TypedResults.Problem(error, statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(context);
            }

            if (key is null || key.Matches(context.Request.Headers[ApiKey.Header].ToString()))
            {
                context.User = new ClaimsPrincipal(new ClaimsIdentity(key is null ? "Local" : ApiKey.Scheme));
            }
            else if (!allowsAnonymous)
            {
                context.Response.Headers.WWWAuthenticate = ApiKey.Scheme;
                return TypedResults.Problem(KeyNeeded, statusCode: StatusCodes.Status401Unauthorized).ExecuteAsync(context);
            }

            return next(context);
        });
    }
}
