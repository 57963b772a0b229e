namespace Cairn.StoreBackup.Schedule;

/// <summary>The tasks of the backup schedule. Their names appear in the log and in the audit log.</summary>
internal enum BackupTask
{
    BackupRun,
    BackupVerification,
    BackupSampleRestore,
    BackupPruning,
}
