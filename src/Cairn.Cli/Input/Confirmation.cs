using System.CommandLine;
using Cairn.Cli.Output;

namespace Cairn.Cli.Input;

/// <summary>Asks a person before a command takes a step that cannot be undone.</summary>
/// <remarks>
/// Invariant: a command whose input or output is redirected is never asked, so that scripts do not hang.
/// </remarks>
public sealed class Confirmation
{
    private readonly Option<bool> _yes = new("--yes") { Description = "Do not ask for confirmation in a terminal." };

    /// <summary>Adds the option <c>--yes</c> to the command.</summary>
    public Confirmation(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        command.Add(_yes);
    }

    /// <summary>Whether a person can read a question and respond to it.</summary>
    public static bool IsTerminal =>
        !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;

    /// <summary>Whether <see cref="Allows"/> will ask.</summary>
    public bool WillAsk(ParseResult parsed)
    {
        ArgumentNullException.ThrowIfNull(parsed);
        return IsTerminal && !parsed.GetValue(_yes);
    }

    /// <summary>Returns false if a person declines. The command must then exit with a failure.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="consequence">Complete sentences that say what the step does.</param>
    public bool Allows(ParseResult parsed, string consequence) => !WillAsk(parsed) || Ask(consequence);

    /// <summary>Asks in any case. It serves commands that have their own <c>--yes</c>.</summary>
    /// <param name="consequence">Complete sentences that say what the step does.</param>
    public static bool Ask(string consequence) => AskToContinue($"{consequence} This cannot be undone.");

    /// <summary>Asks after a warning about a step that can be undone.</summary>
    internal static bool AskToContinue(string warning) => Ask(warning, Console.In, Console.Error);

    internal static bool Ask(string warning, TextReader input, TextWriter output)
    {
        output.WriteLine(SafeText.Of(warning));
        output.Write("Continue? [y/N] ");
        if (input.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES")
        {
            return true;
        }

        output.WriteLine("Nothing was changed.");
        return false;
    }
}
