using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Admin.Import;

/// <summary>Tells of each thing that is taken over, or why it is not; one refusal does not stop the rest.</summary>
internal sealed class ImportReport(TextWriter output)
{
    private int _taken;
    private int _refused;

    /// <summary>Does one thing.</summary>
    /// <param name="name">For people, such as "user alice".</param>
    /// <param name="act">An answer that it is there already is a success.</param>
    /// <param name="isPresent">Asked before; what is there stays as it is.</param>
    /// <param name="notes">Sentences to print if it is taken over.</param>
    /// <returns>Whether it is there now.</returns>
    public async Task<bool> TryAsync(string name, Func<Task> act, Func<Task<bool>>? isPresent = null, IReadOnlyList<string>? notes = null)
    {
        try
        {
            if (isPresent is not null && await isPresent())
            {
                output.WriteLine($"present  {SafeText.Of(name)}");
                return true;
            }

            await act();
            _taken++;
            output.WriteLine($"imported {SafeText.Of(name)}");
            foreach (string note in notes ?? [])
            {
                Note($"{name}: {note}");
            }

            return true;
        }
        catch (Exception failure) when (IsConflict(failure))
        {
            output.WriteLine($"present  {SafeText.Of(name)}");
            return true;
        }
        catch (Exception failure) when (failure is AdminException or S3Exception or FormatException)
        {
            Refuse(name, failure.Message);
            return false;
        }
    }

    public void Note(string sentence) => output.WriteLine($"note     {SafeText.Of(sentence)}");

    public void Refuse(string name, string reason)
    {
        _refused++;
        output.WriteLine($"REFUSED  {SafeText.Of(name)}: {SafeText.Of(reason)}");
    }

    /// <returns>The exit code.</returns>
    public int End()
    {
        output.WriteLine($"{_taken} imported, {_refused} refused");
        return _refused == 0 ? ExitCodes.Success : ExitCodes.Findings;
    }

    private static bool IsConflict(Exception failure) => failure switch
    {
        AdminException { Code: "UserExists" or "GroupExists" } => true,
        S3Exception { Code: "BucketAlreadyOwnedByYou" } => true,
        _ => false,
    };
}
