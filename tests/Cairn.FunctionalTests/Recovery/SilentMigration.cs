using Cairn.Migration.Runs;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>Observes a migration whose report is all that matters.</summary>
internal sealed class SilentMigration : IMigrationObserver
{
    public void OnPlan(MigrationPlan plan)
    {
    }

    public void OnProgress(MigrationProgress progress)
    {
    }

    public void OnFinding(Finding finding)
    {
    }
}
