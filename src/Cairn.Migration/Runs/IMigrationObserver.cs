namespace Cairn.Migration.Runs;

/// <summary>Receives the plan, the progress and the findings of a migration. Calls never overlap.</summary>
public interface IMigrationObserver
{
    /// <summary>Called once, before anything is written. An exception from this method ends the run and reaches its caller.</summary>
    void OnPlan(MigrationPlan plan);

    /// <summary>Called after every key and every part, so it must be cheap.</summary>
    void OnProgress(MigrationProgress progress);

    /// <summary>Called for every finding. Its text comes from the source and may contain control characters.</summary>
    void OnFinding(Finding finding);
}
