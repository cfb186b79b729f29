using AngleSharp.Html;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens;
using AngleSharp.Text;

namespace RedisTopologies.Hosting.Drills.Discovery;

/// <summary>Describes a link on a page.</summary>
/// <param name="Url">The absolute URL.</param>
/// <param name="Text">The start of its title and text.</param>
/// <param name="IsScripted">Whether a script asks for confirmation or sends another method.</param>
internal sealed record PageLink(Uri Url, string Text, bool IsScripted);

/// <summary>Describes a form on a page, with the names of the fields that a user fills in.</summary>
internal sealed record PageForm(string Method, Uri Action, List<string> Fields);

/// <summary>Lists the links and forms of a page. It builds no tree, so that deeply nested markup can't exhaust the stack.</summary>
internal sealed class PageOutline
{
    /// <summary>The maximum number of links, of forms, and of fields in a form.</summary>
    private const int MaxItems = 500;

    private const int MaxTextLength = 200;

    /// <summary>The maximum number of attributes that are read from a page. The cost for one tag is quadratic.</summary>
    private const int MaxAttributes = 20_000;

    private readonly Uri _url;
    private Uri _base;
    private bool _isInLink;
    private PageForm? _form;

    public PageOutline(Uri url, string html)
    {
        var attributes = 0;
        _url = _base = url;
        using var source = new TextSource(html);
        using var tokens = new HtmlTokenizer(source, HtmlEntityProvider.Resolver)
        {
            ShouldEmitAttribute = (ref _, _) => ++attributes <= MaxAttributes,
        };
        for (var token = tokens.Get(); token.Type != HtmlTokenType.EndOfFile && attributes <= MaxAttributes; token = tokens.Get())
        {
            if (token is HtmlTagToken { Type: HtmlTokenType.StartTag } tag)
            {
                Open(tag);
                tokens.State = tag.Name is "script" or "style" or "textarea" ? HtmlParseMode.Rawtext : tokens.State;
            }
            else if (token.Type == HtmlTokenType.EndTag)
            {
                (_isInLink, _form) = (_isInLink && token.Name != "a", token.Name == "form" ? null : _form);
            }
            else if (token.Type == HtmlTokenType.Character)
            {
                AddText(token.Data);
            }
        }
    }

    public List<PageLink> Links { get; } = [];

    public List<PageForm> Forms { get; } = [];

    private void Open(HtmlTagToken tag)
    {
        Uri? GetUrl(string name) =>
            tag.GetAttribute(name).Trim() is [not '#', ..] text && Uri.TryCreate(_base, text, out var url) ? url : null;
        _isInLink &= tag.Name != "a";
        switch (tag.Name)
        {
            case "base":
                _base = GetUrl("href") ?? _base;
                break;
            case "a" when Links.Count < MaxItems && GetUrl("href") is { } href:
                var isScripted = tag.Attributes.Any(one => one.Name.Split('-')[^1] is "method" or "confirm" or "post" or "delete")
                    || tag.GetAttribute("onclick").Contains("confirm", StringComparison.Ordinal);
                Links.Add(new(href, string.Empty, isScripted));
                _isInLink = true;
                break;
            case "form" when Forms.Count < MaxItems && _form is null:
                var isPost = tag.GetAttribute("method").Equals("post", StringComparison.OrdinalIgnoreCase);
                Forms.Add(_form = new(isPost ? "POST" : "GET", GetUrl("action") ?? _url, []));
                break;
            case "input" or "select" or "textarea" when _form?.Fields.Count < MaxItems
                && tag.GetAttribute("name") is { Length: > 0 and <= MaxTextLength } name
                && tag.GetAttribute("type").ToUpperInvariant() is not ("HIDDEN" or "SUBMIT" or "CHECKBOX" or "RADIO"):
                _form.Fields.Add(name);
                break;
        }

        AddText($"{tag.GetAttribute("title")} {tag.GetAttribute("aria-label")} {tag.GetAttribute("alt")}");
    }

    private void AddText(string text)
    {
        if (_isInLink && $"{Links[^1].Text} {text.Trim()}".Trim() is var all)
        {
            Links[^1] = Links[^1] with { Text = all[..Math.Min(all.Length, MaxTextLength)] };
        }
    }
}
