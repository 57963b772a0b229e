using System.Text.Json.Nodes;
using Cairn.Admin.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.S3.Requests;

namespace Cairn.Admin.Minio;

/// <summary>The operations of MinIO's admin API that there are, below its version.</summary>
public static class MinioTable
{
    /// <summary>Master keys are the whole store's. Clients ask for them below two roots.</summary>
    private static readonly AdminOperation[] OfKeyService =
    [
        new("GetKeyService", "GET", "status", "kms:Status", MinioMasterKeys.GetStatusAsync),
        new("GetKeyService", "POST", "kms/status", "admin:KMSKeyStatus", MinioMasterKeys.GetStatusAsync),
        new("GetMasterKey", "GET", "key/status", "kms:KeyStatus", MinioMasterKeys.GetKeyAsync),
        new("GetMasterKey", "GET", "kms/key/status", "admin:KMSKeyStatus", MinioMasterKeys.GetKeyAsync),
        new("ListMasterKeys", "GET", "key/list", "kms:ListKeys", MinioMasterKeys.ListKeysAsync),
        new("CreateMasterKey", "POST", "key/create", "kms:CreateKey", MinioMasterKeys.CreateKeyAsync),
        new("CreateMasterKey", "POST", "kms/key/create", "admin:KMSCreateKey", MinioMasterKeys.CreateKeyAsync),
    ];

    private static readonly AdminOperation[] OfNodes =
    [
        new("GetServerInfo", "GET", "info", "admin:ServerInfo", MinioServers.GetInfoAsync),
        new("RestartNodes", "POST", "service", "admin:ServiceRestart", MinioServers.ServiceAsync),
        new("GetBackgroundHeal", "POST", "background-heal/status", "admin:Heal", MinioHeal.GetBackgroundAsync),
        new("Heal", "POST", MinioHeal.Path, "admin:Heal", MinioHeal.HealAsync),
        new("GetTrace", "GET", "trace", "admin:ServerTrace", MinioStreams.TraceAsync),
        new("GetLog", "GET", "log", "admin:ConsoleLog", MinioStreams.FollowLogAsync),
    ];

    private static readonly AdminOperation[] OfQuotas =
    [
        new("GetQuota", "GET", "get-bucket-quota", "admin:GetBucketQuota", MinioUsage.GetQuotaAsync),
        new("SetQuota", "PUT", "set-bucket-quota", "admin:SetBucketQuota", MinioUsage.SetQuotaAsync),
    ];

    private static readonly AdminOperation[] OfOwnKeys =
    [
        new("AddUser", "PUT", "add-user", "admin:CreateUser", MinioUsers.AddAsync),
        new("CreateKey", "PUT", "add-service-account", "admin:CreateServiceAccount", MinioKeys.AddAsync),
        new("EditKey", "POST", "update-service-account", "admin:UpdateServiceAccount", MinioKeys.UpdateAsync),
        new("RemoveKey", "DELETE", "delete-service-account", "admin:RemoveServiceAccount", MinioKeys.RemoveAsync),
        new("GetKey", "GET", "info-service-account", "admin:ListServiceAccounts", MinioKeys.GetAsync),
        new("GetKey", "GET", "info-access-key", "admin:ListServiceAccounts", MinioKeys.GetAsync),
        new("ListKeys", "GET", "list-service-accounts", "admin:ListServiceAccounts", MinioKeys.ListAsync),
        new("ListAllKeys", "GET", "list-access-keys-bulk", "admin:ListServiceAccounts", MinioKeys.ListAllAsync),
    ];

    public static readonly AdminOperation[] Rows =
    [.. new AdminOperation[]
    {
        new("GetDataUsage", "GET", "datausageinfo", "admin:DataUsageInfo", MinioUsage.GetUsageAsync),
        new("GetAccountUsage", "GET", "accountinfo", "s3:ListBucket", MinioUsage.GetAccountAsync) { IsAuthorizedByObject = true },
        new("RemoveUser", "DELETE", "remove-user", "admin:DeleteUser", MinioUsers.RemoveAsync),
        new("SetUserStatus", "PUT", "set-user-status", "admin:EnableUser", MinioUsers.SwitchAsync),
        new("ListUsers", "GET", "list-users", "admin:ListUsers", MinioUsers.ListAsync),
        new("GetUser", "GET", "user-info", "admin:GetUser", MinioUsers.GetAsync),
        new("UpdateGroupMembers", "PUT", "update-group-members", "admin:AddUserToGroup", MinioGroups.UpdateMembersAsync),
        new("SetGroupStatus", "PUT", "set-group-status", "admin:EnableGroup", MinioGroups.SwitchAsync),
        new("ListGroups", "GET", "groups", "admin:ListGroups", MinioGroups.ListAsync),
        new("GetGroup", "GET", "group", "admin:GetGroup", MinioGroups.GetAsync),
        new("PutPolicy", "PUT", "add-canned-policy", "admin:CreatePolicy", MinioPolicies.PutAsync),
        new("RemovePolicy", "DELETE", "remove-canned-policy", "admin:DeletePolicy", MinioPolicies.RemoveAsync),
        new("ListPolicies", "GET", "list-canned-policies", "admin:ListUserPolicies", MinioPolicies.ListAsync),
        new("GetPolicy", "GET", "info-canned-policy", "admin:GetPolicy", MinioPolicies.GetAsync),
        new("AttachPolicy", "POST", "idp/builtin/policy/attach", "admin:AttachUserOrGroupPolicy", MinioPolicies.AttachAsync),
        new("DetachPolicy", "POST", "idp/builtin/policy/detach", "admin:AttachUserOrGroupPolicy", MinioPolicies.DetachAsync),
        new("SetPolicies", "PUT", "set-user-or-group-policy", "admin:AttachUserOrGroupPolicy", MinioPolicies.SetAsync),
        new("ListPolicyEntities", "GET", "idp/builtin/policy-entities", "admin:ListUserPolicies", MinioPolicies.ListEntitiesAsync),
        new("RevokeSessions", "POST", "revoke-tokens/builtin", "admin:RemoveServiceAccount", MinioKeys.RevokeSessionsAsync),
    }.Concat(OfOwnKeys.Select(row => row with { IsSelfService = true })).Select(row => row with { IsOfAccount = true }),
        .. OfKeyService, .. OfNodes, .. OfQuotas, .. TargetOperations.MinioRows];

    /// <summary>Clients sign for no region, which no client of S3 does: minio is a bucket name like any other.</summary>
    public static AdminProtocol Protocol { get; } = new(
        ["/minio/admin/v3/", "/minio/admin/v4/", "/minio/kms/v1/"],
        Rows,
        static path => S3Error.NotImplemented.Because(MinioGaps.Describe(path)),
        WriteErrorAsync)
    {
        IsMeant = static request => request.Headers.Authorization.ToString().Contains("//s3/aws4_request", StringComparison.Ordinal),
    };

    private static Task WriteErrorAsync(S3Call call, S3Error error) => AdminCall.WriteAsync(
        call,
        new JsonObject
        {
            // Clients know the codes of what is missing by MinIO's names.
            ["Code"] = error.Code.StartsWith("NoSuch", StringComparison.Ordinal) ? "XMinioAdmin" + error.Code : error.Code,
            ["Message"] = error.Message,
            ["Resource"] = call.Target.Path.ToString(),
            ["RequestId"] = call.RequestId,
            ["HostId"] = ErrorDocument.HostId,
        },
        MinioJson.Default.JsonNode,
        error.Status);
}
