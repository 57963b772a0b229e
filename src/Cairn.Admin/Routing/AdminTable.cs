using Cairn.Admin.Calls;
using Cairn.Admin.Identities;
using Cairn.Admin.Minio;
using Cairn.Admin.Network;
using Cairn.Admin.Operations;
using Cairn.Admin.Sites;
using Cairn.Client.Admin;

namespace Cairn.Admin.Routing;

/// <summary>All operations of the admin API. What has no row does not exist and is refused.</summary>
public static class AdminTable
{
    /// <summary>No policy can name the actions on accounts, so that only root without limits has them.</summary>
    private static readonly AdminOperation[] OfStore =
    [
        new("GetCluster", "GET", AdminPaths.Cluster, "admin:ServerInfo", GetCluster.HandleAsync),
        new("GetVerdict", "GET", AdminPaths.Verdict, "admin:ServerInfo", VerdictOperations.GetAsync),
        new("GetMetricHistory", "GET", AdminPaths.Metrics, "admin:Prometheus", GetMetricHistory.HandleAsync),
        new("GetCapacity", "GET", AdminPaths.Capacity, "admin:ServerInfo", VerdictOperations.GetCapacityAsync),
        new("GetBackup", "GET", AdminPaths.Backup, "admin:ServerInfo", GetBackup.HandleAsync),
        new("GetOpenApi", "GET", AdminPaths.OpenApi, "admin:ServerInfo", AdminOpenApi.HandleAsync),
        new("GetTrace", "GET", AdminPaths.Trace, "admin:ServerTrace", LiveOperations.TraceAsync),
        new("GetLog", "GET", AdminPaths.Log, "admin:ConsoleLog", LiveOperations.GetLogAsync),
        new("GetAudit", "GET", AdminPaths.Audit, "admin:ServerTrace", LiveOperations.GetAuditAsync),
        new("GetSettings", "GET", AdminPaths.Settings, "admin:OBDInfo", DoctorOperations.GetSettingsAsync),
        new("ChangeSetting", "PUT", AdminPaths.Setting, "admin:ConfigUpdate", DoctorOperations.ChangeSettingAsync) { Parameter = "name" },
        new("GetDrive", "GET", AdminPaths.Drive, "admin:ServerInfo", GetDrive.HandleAsync) { Parameter = "id" },
        new("ReplaceDrive", "POST", AdminPaths.DriveReplacement, "admin:Heal", ReplaceDrive.HandleAsync),
        new("GetDoctor", "GET", AdminPaths.Doctor, "admin:OBDInfo", DoctorOperations.ExamineAsync),
        new("MeasureNetwork", "POST", AdminPaths.NetworkMeasure, "admin:OBDInfo", MeasureNetwork.HandleAsync),
        new("GetHeal", "GET", AdminPaths.Heal, "admin:Heal", HealOperations.GetAsync),
        new("StartHeal", "POST", AdminPaths.Heal, "admin:Heal", HealOperations.StartAsync),
        new("ListLost", "GET", AdminPaths.Lost, "admin:Heal", LostOperations.ListAsync),
        new("GiveUpLost", "POST", AdminPaths.LostGiveUp, "admin:ConfigUpdate", LostOperations.GiveUpAsync),
        new("RevertLost", "POST", AdminPaths.LostRevert, "admin:ConfigUpdate", LostOperations.RevertAsync),
        new("GetChanges", "GET", AdminPaths.Changes, "admin:GetBucketTarget", ChangeOperations.GetAsync),
        new("ConfirmChanges", "POST", AdminPaths.ChangesConfirm, "admin:SetBucketTarget", ChangeOperations.ConfirmAsync),
        new("ListFollowers", "GET", AdminPaths.ChangesFollowers, "admin:GetBucketTarget", ChangeOperations.ListFollowersAsync),
        new("AddFollower", "POST", AdminPaths.ChangesFollowers, "admin:SetBucketTarget", ChangeOperations.FollowAsync),
        new("RemoveFollower", "DELETE", AdminPaths.ChangesFollowers, "admin:SetBucketTarget", ChangeOperations.EndAsync),
        new("KeepUsage", "POST", AdminPaths.Usage, "admin:SetBucketTarget", UsageOperations.KeepAsync),
        new("GetQuota", "GET", AdminPaths.Quota, "admin:GetBucketQuota", QuotaOperations.GetAsync),
        new("SetQuota", "PUT", AdminPaths.Quota, "admin:SetBucketQuota", QuotaOperations.PutAsync),
        new("CloseTablesBucket", "POST", AdminPaths.TablesBucketClose, "admin:ConfigUpdate", CloseTablesBucket.HandleAsync),
        new("ConfirmClock", "POST", AdminPaths.ClockConfirm, "admin:ConfigUpdate", ConfirmClock.HandleAsync),
        new("ListEventTargets", "GET", AdminPaths.EventTargets, "admin:ServerInfo", ListEventTargets.HandleAsync),
        .. TargetOperations.Rows,
        new("GetLayout", "GET", AdminPaths.Layout, "admin:PoolInfo", LayoutOperations.GetAsync),
        new("PlanLayout", "POST", AdminPaths.LayoutPlan, "admin:PoolInfo", LayoutOperations.PlanAsync),
        new("ApplyLayout", "POST", AdminPaths.LayoutApply, "admin:Rebalance", LayoutOperations.ApplyAsync),
        new("StopLayout", "POST", AdminPaths.LayoutStop, "admin:Rebalance", LayoutOperations.StopAsync),
        new("ResumeLayout", "POST", AdminPaths.LayoutResume, "admin:Rebalance", LayoutOperations.ResumeAsync),
        new("GetEncryption", "GET", AdminPaths.Encryption, "admin:KMSKeyStatus", EncryptionOperations.GetAsync),
        new("RotateMasterKeys", "POST", AdminPaths.EncryptionRotate, "admin:KMSCreateKey", EncryptionOperations.RotateAsync),
        new("RestartNode", "POST", AdminPaths.Restart, "admin:ServiceRestart", RestartNode.HandleAsync),
        new("GetRestartTurn", "GET", AdminPaths.RestartTurn, "admin:ServerInfo", RestartNode.GetTurnAsync),
        new("RestartInTurn", "POST", AdminPaths.RestartTurn, "admin:ServiceRestart", RestartNode.TakeTurnAsync),
        new("ListAccounts", "GET", AdminPaths.Accounts, "admin:ListAccounts", AccountOperations.ListAsync),
        new("AddAccount", "POST", AdminPaths.Accounts, "admin:CreateAccount", AccountOperations.AddAsync),
        new("RemoveAccount", "DELETE", AdminPaths.Accounts, "admin:DeleteAccount", AccountOperations.RemoveAsync),
        new("CreateAccountKey", "POST", AdminPaths.AccountsKeys, "admin:UpdateAccount", AccountOperations.AddKeyAsync),
        new("EnableAccount", "POST", AdminPaths.AccountsEnable, "admin:UpdateAccount", AccountOperations.EnableAsync),
        new("DisableAccount", "POST", AdminPaths.AccountsDisable, "admin:UpdateAccount", AccountOperations.DisableAsync),
        new("SetLimits", "POST", AdminPaths.Limits, "admin:ConfigUpdate", LimitOperations.SetAsync) { IsExemptFromLimits = true },
    ];

    private static readonly AdminOperation[] OfAccounts =
    [
        new("GetBuckets", "GET", AdminPaths.Buckets, "s3:ListBucket", UsageOperations.ListBucketsAsync) { IsAuthorizedByObject = true },
        new("GetUsage", "GET", AdminPaths.Usage, "s3:ListBucket", UsageOperations.GetAsync) { IsAuthorizedByObject = true },
        new("TryLifecycle", "GET", AdminPaths.LifecycleTry, "admin:DataUsageInfo", TryLifecycle.HandleAsync),
        new("CreateShare", "POST", AdminPaths.Shares, ShareOperations.Action, ShareOperations.CreateAsync) { IsAuthorizedByObject = true },
        new("ListShares", "GET", AdminPaths.Shares, ShareOperations.Action, ShareOperations.ListAsync) { IsAuthorizedByObject = true },
        new("EndShare", "DELETE", AdminPaths.Shares, ShareOperations.Action, ShareOperations.EndAsync) { IsAuthorizedByObject = true },
        new("TryLifecycleDraft", "POST", AdminPaths.LifecycleTry, "admin:DataUsageInfo", TryLifecycle.HandleDraftAsync),
        new("ListLimits", "GET", AdminPaths.Limits, "admin:ServerInfo", LimitOperations.ListAsync),
        new("GetMigrationRecord", "GET", AdminPaths.MigrationRecord, "admin:ImportIAM", MigrationRecords.GetAsync),
        new("PutMigrationRecord", "PUT", AdminPaths.MigrationRecord, "admin:ImportIAM", MigrationRecords.PutAsync),
        new("CheckChanges", "POST", AdminPaths.Check, "admin:ListUsers", CheckChanges.HandleAsync)
        {
            IsAuthorizedByObject = true,
        },
        new("ListPublicAccess", "GET", AdminPaths.PublicAccess, BucketGrants.Action, BucketGrants.ListPublicAsync)
        {
            IsAuthorizedByObject = true,
        },
        new("Revoke", "POST", AdminPaths.Revoke, "admin:RemoveServiceAccount", RevokeLeak.HandleAsync),
        new("ListUsers", "GET", AdminPaths.Users, "admin:ListUsers", UserOperations.ListAsync),
        new("AddUser", "POST", AdminPaths.Users, "admin:CreateUser", UserOperations.AddAsync),
        new("RemoveUser", "DELETE", AdminPaths.Users, "admin:DeleteUser", UserOperations.RemoveAsync),
        new("EnableUser", "POST", AdminPaths.UsersEnable, "admin:EnableUser", UserOperations.EnableAsync),
        new("DisableUser", "POST", AdminPaths.UsersDisable, "admin:DisableUser", UserOperations.DisableAsync),
        new("SetUserPolicies", "POST", AdminPaths.UsersPolicies, "admin:AttachUserOrGroupPolicy", UserOperations.SetPoliciesAsync),
        new("ListGroups", "GET", AdminPaths.Groups, "admin:ListGroups", GroupOperations.ListAsync),
        new("AddGroup", "POST", AdminPaths.Groups, "admin:AddUserToGroup", GroupOperations.AddAsync),
        new("RemoveGroup", "DELETE", AdminPaths.Groups, "admin:RemoveUserFromGroup", GroupOperations.RemoveAsync),
        new("SetGroupMembers", "POST", AdminPaths.GroupsMembers, "admin:AddUserToGroup", GroupOperations.SetMembersAsync),
        new("EnableGroup", "POST", AdminPaths.GroupsEnable, "admin:EnableGroup", GroupOperations.EnableAsync),
        new("DisableGroup", "POST", AdminPaths.GroupsDisable, "admin:DisableGroup", GroupOperations.DisableAsync),
        new("ListRoles", "GET", AdminPaths.Roles, "admin:ListUsers", RoleOperations.ListAsync),
        new("PutRole", "POST", AdminPaths.Roles, "admin:CreateUser", RoleOperations.PutAsync),
        new("RemoveRole", "DELETE", AdminPaths.Roles, "admin:DeleteUser", RoleOperations.RemoveAsync),
        new("ListPolicies", "GET", AdminPaths.Policies, "admin:GetPolicy", PolicyOperations.ListAsync),
        new("PutPolicy", "PUT", AdminPaths.Policies, "admin:CreatePolicy", PolicyOperations.PutAsync),
        new("RemovePolicy", "DELETE", AdminPaths.Policies, "admin:DeletePolicy", PolicyOperations.RemoveAsync),
        new("AttachPolicy", "POST", AdminPaths.PoliciesAttach, "admin:AttachUserOrGroupPolicy", PolicyOperations.AttachAsync),
        new("DetachPolicy", "POST", AdminPaths.PoliciesDetach, "admin:AttachUserOrGroupPolicy", PolicyOperations.DetachAsync),
        new("ExplainAccess", "POST", AdminPaths.PoliciesExplain, "admin:ListUserPolicies", ExplainAccess.HandleAsync),
        new("GetKeyUsage", "GET", AdminPaths.KeysUsage, "admin:ListServiceAccounts", KeyOperations.GetUsageAsync),
        new("RevokeSessions", "POST", AdminPaths.KeysRevokeSessions, "admin:RemoveServiceAccount", KeyOperations.RevokeSessionsAsync),
    ];

    private static readonly AdminOperation[] OfOwnKeys =
    [
        new("ListKeys", "GET", AdminPaths.Keys, "admin:ListServiceAccounts", KeyOperations.ListAsync),
        new("CreateKey", "POST", AdminPaths.Keys, "admin:CreateServiceAccount", KeyOperations.CreateAsync),
        new("RemoveKey", "DELETE", AdminPaths.Keys, "admin:RemoveServiceAccount", KeyOperations.RemoveAsync),
        new("EditKey", "POST", AdminPaths.KeysEdit, "admin:UpdateServiceAccount", KeyOperations.EditAsync),
        new("EnableKey", "POST", AdminPaths.KeysEnable, "admin:UpdateServiceAccount", KeyOperations.EnableAsync),
        new("DisableKey", "POST", AdminPaths.KeysDisable, "admin:UpdateServiceAccount", KeyOperations.DisableAsync),
    ];

    public static readonly AdminOperation[] Rows =
    [
        .. OfStore, .. SiteTable.Rows, .. OfAccounts.Select(row => row with { IsOfAccount = true }),
        .. OfOwnKeys.Select(row => row with { IsOfAccount = true, IsSelfService = true }),
    ];

    public static AdminProtocol Protocol { get; } = new(
        [AdminPaths.Root],
        Rows,
        static _ => AdminOperation.Unknown,
        static (call, error) => AdminCall.WriteAsync(
            call, new AdminError(error.Code, error.Message, call.RequestId), AdminJson.Default.AdminError, error.Status));
}
