namespace Cairn.Cli.Output;

/// <summary>One line that tells how far something is: written over on a terminal, and now and then anew in a file.</summary>
public sealed class ProgressLine(TextWriter output, bool isRedirected) : IDisposable
{
    /// <summary>A file gets one line of so many.</summary>
    private const int Sparseness = 30;

    private int _shown;
    private int _width;

    public void Show(string text)
    {
        if (isRedirected)
        {
            if (_shown % Sparseness == 0)
            {
                output.WriteLine(text);
            }
        }
        else
        {
            output.Write("\r" + text.PadRight(_width));
            _width = text.Length;
        }

        _shown++;
    }

    /// <summary>Takes the line off a terminal.</summary>
    public void Dispose()
    {
        if (!isRedirected && _shown > 0)
        {
            output.Write("\r" + new string(' ', _width) + "\r");
        }
    }
}
