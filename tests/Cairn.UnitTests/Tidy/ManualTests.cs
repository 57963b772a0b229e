using System.Text.RegularExpressions;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>The manual's links lead to every page and to headings that exist.</summary>
/// <remarks>Not checked: whether a linked file exists, which <see cref="DocumentTests"/> covers.</remarks>
public sealed partial class ManualTests
{
    private const string Map = "docs/README.md";
    private const string Reference = "docs/reference/";

    private static readonly string[] FoldersForDevelopers = ["docs/internals/", "docs/design/", "docs/formats/"];

    private static readonly Dictionary<string, string> Pages =
        Repository.Files(".md").ToDictionary(path => path, Repository.Read);

    [Fact]
    public void Every_page_is_reachable_from_the_map()
    {
        HashSet<string> reached = [Map];
        Queue<string> unread = new(reached);
        while (unread.TryDequeue(out string? page))
        {
            // A path through the README or the changelog does not count, because they are outside the manual.
            foreach (string target in FindLinks(page).Select(link => link.Page).Where(IsInManual))
            {
                if (reached.Add(target))
                {
                    unread.Enqueue(target);
                }
            }
        }

        TidyAssert.None(
            from page in Pages.Keys
            where IsInManual(page) && !reached.Contains(page)
            select $"No chain of links leads from {Map} to {page}");
    }

    [Fact]
    public void Every_anchor_of_a_link_names_a_heading()
    {
        Dictionary<string, HashSet<string>> anchors = Pages.Keys.ToDictionary(page => page, FindAnchors);
        TidyAssert.None(
            from page in Pages.Keys
            from link in FindLinks(page)
            where link.Anchor.Length > 0 && !anchors[link.Page].Contains(link.Anchor)
            select $"{page} links to {link.Page}#{link.Anchor}, but that page has no such heading");
    }

    [Fact]
    public void Every_page_has_text_and_the_words_are_reported()
    {
        TidyAssert.None(
            from page in Pages
            where !Word().IsMatch(Heading().Replace(page.Value, ""))
            select $"{page.Key} has no text besides its headings");

        int forUsers = CountWords(IsForUsers);
        int forDevelopers = CountWords(page => !IsForUsers(page) && !IsReference(page));
        int generated = CountWords(IsReference);
        Assert.All([forUsers, forDevelopers, generated], words => Assert.NotEqual(0, words));
        Figure.Print($"the manual has {forUsers:N0} words for users and {forDevelopers:N0} for developers, "
            + $"and the generated reference has {generated:N0} more");
    }

    private static bool IsReference(string page) => page.StartsWith(Reference, StringComparison.Ordinal);

    private static bool IsInManual(string page) => page.StartsWith("docs/", StringComparison.Ordinal);

    private static bool IsForUsers(string page) =>
        page is "README.md" or "CHANGELOG.md"
        || (IsInManual(page) && !IsReference(page)
            && !FoldersForDevelopers.Any(folder => page.StartsWith(folder, StringComparison.Ordinal)));

    /// <summary>Counts as <c>wc -w</c> does: a word is any run of characters between white space.</summary>
    private static int CountWords(Func<string, bool> isIncluded) =>
        Pages.Keys.Where(isIncluded).Sum(page => Word().Count(Pages[page]));

    /// <summary>The links to pages of this repository. The anchor is empty if a link has none.</summary>
    private static IEnumerable<(string Page, string Anchor)> FindLinks(string page)
    {
        string folder = Path.Combine(Repository.Root, Path.GetDirectoryName(page)!);
        foreach (Match link in Link().Matches(ReadProse(page)))
        {
            string path = link.Groups["path"].Value;
            string target = path.Length == 0 ? page : Path.GetRelativePath(Repository.Root, Path.Combine(folder, path));
            if (Pages.ContainsKey(target))
            {
                yield return (target, link.Groups["anchor"].Value);
            }
        }
    }

    /// <summary>Derives anchors as GitHub does, which appends -1, -2 and so on to those of repeated headings.</summary>
    private static HashSet<string> FindAnchors(string page)
    {
        HashSet<string> anchors = [];
        foreach (Match heading in Heading().Matches(ReadProse(page)))
        {
            string text = Link().Replace(heading.Groups[1].Value, "").ToLowerInvariant();
            string first = NotInAnchor().Replace(text, "").Replace(' ', '-');
            string anchor = first;
            for (int number = 1; !anchors.Add(anchor); number++)
            {
                anchor = $"{first}-{number}";
            }
        }

        return anchors;
    }

    private static string ReadProse(string page) => CodeBlock().Replace(Pages[page], "");

    [GeneratedRegex(@"\]\((?<path>[^)#\s]*)(?:#(?<anchor>[^)\s]*))?\)")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"^ *```[\s\S]*?^ *```", RegexOptions.Multiline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();
}
