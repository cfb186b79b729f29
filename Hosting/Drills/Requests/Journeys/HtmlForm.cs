using System.Globalization;
using System.Net;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;

namespace RedisTopologies.Hosting.Drills.Requests.Journeys;

/// <summary>Fills in a form on a page, as a browser without JavaScript does.</summary>
internal static class HtmlForm
{
    /// <summary>Returns a request that submits a form, or null if the page doesn't have the form.</summary>
    /// <param name="page">The response that contains the form.</param>
    /// <param name="selector">The number, ID, name, or Blazor handler of the form, or empty text for the best match.</param>
    /// <param name="request">The request, whose body overrides the form's fields.</param>
    /// <param name="cancellationToken">A token that cancels the parsing.</param>
    public static async Task<DrillRequest?> FillAsync(
        HttpReply page, string selector, DrillRequest request, CancellationToken cancellationToken)
    {
        using var document = await new HtmlParser().ParseDocumentAsync(page.Body, cancellationToken).ConfigureAwait(false);
        var baseUrl = Resolve(page.Url, document.QuerySelector("base")?.GetAttribute("href")) ?? page.Url;
        Uri GetAction(IHtmlFormElement form) => Resolve(baseUrl, form.GetAttribute("action")) ?? page.Url;
        bool HasTarget(IHtmlFormElement form) => GetAction(form).AbsolutePath.TrimEnd('/')
            .Equals(Resolve(page.Url, request.Target)?.AbsolutePath.TrimEnd('/'), StringComparison.OrdinalIgnoreCase);

        var entered = (request.Body ?? string.Empty).Split('&', StringSplitOptions.RemoveEmptyEntries).Select(field => field.Split('=', 2))
            .Select(parts => (Name: WebUtility.UrlDecode(parts[0]), Value: WebUtility.UrlDecode(parts.ElementAtOrDefault(1)))).ToList();
        var chosen = document.Forms.Where((form, index) => selector.Length == 0 ? HasTarget(form) : IsSelected(form, index + 1, selector))
            .MaxBy(form => (
                form.Method.Equals("post", StringComparison.OrdinalIgnoreCase),
                GetAction(form).PathAndQuery == request.Target,
                GetFields(form).IntersectBy(entered.Select(field => field.Name), field => field.Name).Count(),
                GetFields(form).Intersect(entered).Count()));
        if (chosen is null)
        {
            return null;
        }

        var fields = GetFields(chosen).Where(field => !entered.Exists(other => other.Name == field.Name)).Concat(entered);
        KeyValuePair<string, string>[] headers =
        [
            new("Content-Type", DrillRequest.FormType),
            .. request.Headers,
            new("Origin", page.Url.GetLeftPart(UriPartial.Authority)),
            new("Referer", page.Url.AbsoluteUri),
        ];
        return request with
        {
            // The query of an action can contain state, such as a return URL.
            Target = HasTarget(chosen) && !request.Target.Contains('?') ? request.Target + GetAction(chosen).Query : request.Target,
            Headers = [.. headers.DistinctBy(header => header.Key, StringComparer.OrdinalIgnoreCase)],
            Body = string.Join('&', fields.Select(field => $"{WebUtility.UrlEncode(field.Name)}={WebUtility.UrlEncode(field.Value)}")),
        };
    }

    private static Uri? Resolve(Uri baseUrl, string? link) =>
        link is { Length: > 0 } && Uri.TryCreate(baseUrl, link, out var url) ? url : null;

    private static bool IsSelected(IHtmlFormElement form, int number, string selector) =>
        selector == number.ToString(CultureInfo.InvariantCulture) || selector == form.Id || selector == form.Name
        || GetFields(form).Contains(("_handler", selector));

    private static IEnumerable<(string Name, string? Value)> GetFields(IHtmlFormElement form) =>
        from control in form.QuerySelectorAll("[name]:not([disabled])")
        from value in GetValues(control, form)
        select (control.GetAttribute("name")!, (string?)value);

    private static IEnumerable<string> GetValues(IElement control, IHtmlFormElement form) => control switch
    {
        // If there are several buttons, the request's body has to name one.
        _ when IsSubmit(control) =>
            form.Descendants<IElement>().Count(IsSubmit) == 1 ? [control.GetAttribute("value") ?? string.Empty] : [],
        IHtmlInputElement { Type: "checkbox" or "radio" } input => input.IsChecked ? [input.GetAttribute("value") ?? "on"] : [],
        IHtmlInputElement { Type: not ("button" or "reset" or "file" or "image") } input => [input.Value],
        IHtmlTextAreaElement area => [area.Value],
        IHtmlSelectElement { IsMultiple: true } list => list.Options.Where(option => option.IsSelected).Select(option => option.Value),
        IHtmlSelectElement list => list.Options.OrderByDescending(option => option.IsSelected).Take(1).Select(option => option.Value),
        _ => [],
    };

    private static bool IsSubmit(IElement control) =>
        control is IHtmlInputElement { Type: "submit" } or IHtmlButtonElement { Type: "submit" };
}
