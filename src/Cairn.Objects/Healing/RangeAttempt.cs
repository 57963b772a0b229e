using Cairn.Objects.Engine;

namespace Cairn.Objects.Healing;

/// <summary>One attempt to restore a lost range, and what it does where the drives prove nothing.</summary>
/// <remarks>
/// Invariant: the range is listed as unproven before any register is confirmed without proof, because the other drives
/// then take this one for a witness.
/// Concurrency: any caller.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="describeAsync">Names the range for an operator.</param>
/// <param name="onNoWitness">Is called if the attempt fails for lack of evidence.</param>
internal sealed class RangeAttempt(StoreEngine engine, Func<Task<string>> describeAsync, Action onNoWitness)
{
    private int _isListed;

    /// <summary>True if waiting has brought no proof, so that the restore goes on without one.</summary>
    public required bool MayGuess { get; set; }

    public void NoteNoWitness() => onNoWitness();

    /// <summary>Returns whether the restore may go on without proof. If so, the verdict names the range from now on.</summary>
    public async ValueTask<bool> TryGuessAsync()
    {
        if (!MayGuess || Volatile.Read(ref _isListed) != 0)
        {
            return MayGuess;
        }

        string name = await describeAsync();
        bool isListed = await new UnprovenRanges(engine).TryAddAsync(name);
        if (isListed && Interlocked.Exchange(ref _isListed, 1) == 0)
        {
            Log.RestoredWithoutProof(engine.Jobs.Logger, name);
        }

        return isListed;
    }
}
