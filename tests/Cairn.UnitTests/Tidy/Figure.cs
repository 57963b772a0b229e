using System.Text;

namespace Cairn.UnitTests.Tidy;

/// <summary>Reports a total that is worth watching but has no limit, in a line that test.sh shows.</summary>
internal static class Figure
{
    public static void Print(string text)
    {
        // The runner hides the output of tests that pass, and may redirect Console.Out. The first line break ends any
        // line that the runner has begun.
        using Stream output = System.Console.OpenStandardOutput();
        output.Write(Encoding.UTF8.GetBytes($"\nFigure: {text}\n"));
    }
}
