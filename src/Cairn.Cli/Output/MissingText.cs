namespace Cairn.Cli.Output;

/// <summary>Names the nodes that an answer lacks.</summary>
internal static class MissingText
{
    public static void Write(IReadOnlyList<string> nodes, TextWriter output)
    {
        if (nodes.Count > 0)
        {
            output.WriteLine($"Not included: {SafeText.Of(string.Join(", ", nodes))} (unreachable or on an older release).");
        }
    }
}
