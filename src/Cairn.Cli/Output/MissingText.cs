namespace Cairn.Cli.Output;

/// <summary>Names the nodes that an answer lacks.</summary>
internal static class MissingText
{
    public static void Write(IReadOnlyList<string> nodes, TextWriter output)
    {
        if (nodes.Count > 0)
        {
            output.WriteLine($"Without {SafeText.Of(string.Join(", ", nodes))}: no answer, or an older release.");
        }
    }
}
