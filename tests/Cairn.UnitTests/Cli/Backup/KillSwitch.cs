namespace Cairn.UnitTests.Cli.Backup;

/// <summary>Ends a command at one of its steps, as a killed process would: no later step has an effect.</summary>
internal sealed class KillSwitch
{
    private int _stepsLeft = int.MaxValue;

    public void Step()
    {
        if (Interlocked.Decrement(ref _stepsLeft) < 0)
        {
            throw new OperationCanceledException("killed");
        }
    }

    /// <returns>Whether the command came to its end within the steps.</returns>
    public async Task<bool> TryRunAsync(int steps, Func<Task> command)
    {
        _stepsLeft = steps;
        try
        {
            await command();
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            _stepsLeft = int.MaxValue;
        }
    }
}
