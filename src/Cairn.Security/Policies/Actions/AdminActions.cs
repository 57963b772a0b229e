namespace Cairn.Security.Policies.Actions;

/// <summary>What MinIO's administration asks for; the command line of MinIO and its console rely on the names.</summary>
internal static class AdminActions
{
    public static readonly string[] Names =
    [
        "AddUserToGroup", "AttachUserOrGroupPolicy", "BandwidthMonitor", "CancelBatchJob", "ChangeMyPassword",
        "ClusterInfo", "ConfigUpdate", "ConsoleLog", "CreatePolicy", "CreateServiceAccount", "CreateUser",
        "DataUsageInfo", "Decommission", "DeletePolicy", "DeleteUser", "DescribeBatchJob", "DisableGroup",
        "DisableUser", "DriveInfo", "DriveList", "EnableGroup", "EnableUser", "ExportBucketMetadata", "ExportIAM",
        "ForceUnlock", "GenerateBatchJob", "GetBucketQuota", "GetBucketTarget", "GetGroup", "GetPolicy", "GetUser",
        "Heal", "ImportBucketMetadata", "ImportIAM", "InspectData", "KMSCreateKey", "KMSKeyStatus", "LicenseInfo",
        "ListBatchJobs", "ListGroups", "ListServiceAccounts", "ListTemporaryAccounts", "ListTier", "ListUserPolicies",
        "ListUsers", "NodeInfo", "NodeList", "OBDInfo", "PoolInfo", "PoolList", "Profiling", "Prometheus",
        "Rebalance", "RemoveServiceAccount", "RemoveUserFromGroup", "ReplicationDiff", "ServerInfo", "ServerTrace",
        "ServerUpdate", "ServiceCordon", "ServiceFreeze", "ServiceRestart", "ServiceStop", "SetBucketQuota",
        "SetBucketTarget", "SetInfo", "SetRootAccess", "SetTier", "SiteReplicationAdd", "SiteReplicationDisable",
        "SiteReplicationInfo", "SiteReplicationOperation", "SiteReplicationRemove", "SiteReplicationResync",
        "StartBatchJob", "StorageInfo", "TopLocksInfo", "UpdatePolicyAssociation", "UpdateServiceAccount",

        // Cairn's own.
        "ReadTables", "WriteTables", "ManageTables",
    ];
}
