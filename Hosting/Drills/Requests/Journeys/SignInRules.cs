using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Drills.Requests.HttpFiles;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Recognizes the requests in a file that sign in or out.</summary>
internal static partial class SignInRules
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking;

    [GeneratedRegex(@"^[^?]*[/_-]((log|sign)[-_]?(in|on)|authenticate)(\.\w+)?/?(\?|$)", Options)]
    private static partial Regex LoginPath { get; }

    [GeneratedRegex(@"^[^?]*/(sessions?|auth|tokens?)/?(\?|$)", Options)]
    private static partial Regex SessionPath { get; }

    [GeneratedRegex(@"^[^?]*/(log|sign)[-_]?(out|off)\b", Options)]
    private static partial Regex LogoutPath { get; }

    public static bool LooksLikeSignIn(DrillRequest request) => request.Method == "POST" && (LoginPath.IsMatch(request.Target)
        || (SessionPath.IsMatch(request.Target) && request.Body?.Contains("password", StringComparison.OrdinalIgnoreCase) == true));

    public static bool LooksLikeSignOut(DrillRequest request) =>
        LogoutPath.IsMatch(request.Target) || (request.Method == "DELETE" && SessionPath.IsMatch(request.Target));

    /// <summary>Returns the requests whose responses provide the <c>Authorization</c> header of a request.</summary>
    public static IEnumerable<FileRequest> GetTokenSources(FileRequest request) =>
        RequestVariable.FindAll(request.Request.GetHeader("Authorization") ?? string.Empty)
            .Where(variable => variable.IsResponse).Select(variable => request.References[variable.Request]);

    public static bool UsesStoredCookies(FileRequest request) =>
        request.KeepsCookies && request.Request.GetHeader("Authorization") is null && request.Request.GetHeader("Cookie") is null;
}
