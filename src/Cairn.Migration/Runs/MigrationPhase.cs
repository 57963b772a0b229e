namespace Cairn.Migration.Runs;

public enum MigrationPhase
{
    Planning,
    Copying,
    Comparing,
}
