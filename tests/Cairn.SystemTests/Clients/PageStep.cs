using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>One <c>sh</c> block of a page, and the output that the page shows for it.</summary>
/// <param name="Section">The heading that the block stands under.</param>
/// <param name="Commands">The text of the block.</param>
/// <param name="Output">The lines of the <c>text</c> block that follows it. Empty if there is none.</param>
internal sealed record PageStep(string Section, string Commands, IReadOnlyList<string> Output)
{
    private const string Fence = "```";

    /// <param name="page">A path from the root of the repository.</param>
    /// <param name="onlySection">The heading of the only section to read, or null for the whole page.</param>
    public static IReadOnlyList<PageStep> ReadAll(string page, string? onlySection = null)
    {
        string[] lines = File.ReadAllLines(Path.Combine(RepositoryFolder.Root, page));
        List<PageStep> steps = [];
        string section = "";
        for (int index = 0; index < lines.Length; index++)
        {
            string line = lines[index];
            if (line.StartsWith("## ", StringComparison.Ordinal))
            {
                section = line[3..];
            }
            else if (line.StartsWith(Fence, StringComparison.Ordinal) && section == (onlySection ?? section))
            {
                string[] block = [.. lines.Skip(index + 1).TakeWhile(next => next != Fence)];
                index += block.Length + 1;
                if (line == Fence + "sh")
                {
                    steps.Add(new PageStep(section, string.Join('\n', block), []));
                    continue;
                }

                // Any other kind of block would be neither run nor compared.
                Assert.Equal(Fence + "text", line);
                steps[^1] = steps[^1] with { Output = [.. steps[^1].Output, .. block] };
            }
        }

        return steps;
    }
}
