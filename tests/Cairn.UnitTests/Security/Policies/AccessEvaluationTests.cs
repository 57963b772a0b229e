using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Documents;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>
/// Method: the examples and tables of AWS's pages on policy evaluation, within an account and across accounts; mistakes of
/// other stores, each with its number; random policies against rules that must hold for all of them.
/// </summary>
public sealed class AccessEvaluationTests
{
    private const string Get = "s3:GetObject";
    private const string Allow = "{'Effect':'Allow','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/*'}";
    private const string Deny = "{'Effect':'Deny','Action':'s3:GetObject','Resource':'arn:aws:s3:::b/*'}";
    private const string Unrelated = "{'Effect':'Allow','Action':'s3:ListBucket','Resource':'*'}";

    private static readonly Account Tenant = new("111122223333", "79a5");
    private static readonly Identity Root = new(IdentityKind.Root, "key");
    private static readonly Identity Alice = new(IdentityKind.User, "alice");
    private static readonly Identity Stranger = new(IdentityKind.User, "alice") { Account = Tenant };
    private static readonly Identity Session = Alice with { Session = new SessionOrigin("job", DateTimeOffset.UnixEpoch) };

    // The example of Carlos, whose own policy denies everything with "log" in its name.
    [Theory]
    [InlineData("s3:ListAllMyBuckets", "", "", AccessReason.StatementAllows, "AllowS3ListRead")]
    [InlineData("s3:PutObject", "carlossalazar", "a", AccessReason.StatementAllows, "AllowS3Self")]
    [InlineData("s3:PutObject", "carlossalazar-logs", "a", AccessReason.StatementDenies, "DenyS3Logs")]
    [InlineData("s3:PutObject", "other", "a", AccessReason.NothingAllows, null)]
    public void Example_of_AWS_is_decided_by_the_statement_it_names(
        string action, string bucket, string key, AccessReason reason, string? sid)
    {
        PolicyDocument policy = PolicyBuilder.Identity(
            "{'Sid':'AllowS3ListRead','Effect':'Allow','Action':['s3:GetBucketLocation','s3:GetAccountPublicAccessBlock',"
                + "'s3:ListAccessPoints','s3:ListAllMyBuckets'],'Resource':'arn:aws:s3:::*'}",
            "{'Sid':'AllowS3Self','Effect':'Allow','Action':'s3:*',"
                + "'Resource':['arn:aws:s3:::carlossalazar/*','arn:aws:s3:::carlossalazar']}",
            "{'Sid':'DenyS3Logs','Effect':'Deny','Action':'s3:*','Resource':'arn:aws:s3:::*log*'}");
        AccessDecision decision = AccessRules.Decide(
            new AccessRequest(Alice, action, bucket, key) { Policies = new CallerPolicies([policy]) });
        Assert.Equal((reason, sid), (decision.Reason, decision.Statement?.Sid));
        Assert.Contains(sid is null ? "no statement" : $"({sid}) of the policy p", decision.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, AccessReason.NothingAllows)]
    [InlineData(Allow, null, AccessReason.StatementAllows)]
    [InlineData(null, "Allow", AccessReason.StatementAllows)]
    [InlineData(Unrelated, "Allow", AccessReason.StatementAllows)]
    [InlineData(Deny, "Allow", AccessReason.StatementDenies)]
    [InlineData(Allow, "Deny", AccessReason.StatementDenies)]
    public void Within_an_account_either_side_allows_and_either_denies(string? own, string? shared, AccessReason reason) =>
        Assert.Equal(reason, Decide(Alice, own, null, shared is null ? null : Open(shared, "'*'")).Reason);

    // Fail closed: a bucket of which nothing is known is never that of a caller from another account.
    [Fact]
    public void Root_of_another_account_has_no_rights_in_a_bucket_of_the_store()
    {
        Identity tenant = Root with { Account = Tenant };
        Assert.Equal(AccessReason.OtherAccountDoesNotAllow, AccessRules.Decide(new AccessRequest(tenant, Get, "b", "k")).Reason);
        Assert.Equal(AccessReason.Root, AccessRules.Decide(new AccessRequest(tenant, "s3:ListAllMyBuckets", "", "")).Reason);
        Assert.Equal(AccessReason.Root, AccessRules.Decide(
            new AccessRequest(tenant, Get, "b", "k") { BucketAccess = new BucketAccess(Tenant) }).Reason);
    }

    [Theory]
    [InlineData("s3:GetObject", false)]
    [InlineData("s3:ListBucket", false)]
    [InlineData("s3:DeleteBucket", false)]
    [InlineData("s3:GetBucketPolicy", true)]
    [InlineData("s3:PutBucketPolicy", true)]
    [InlineData("s3:DeleteBucketPolicy", true)]
    public void Root_of_the_store_mends_policies_of_other_accounts_and_does_nothing_else_there(string action, bool isAllowed)
    {
        AccessRequest request = new(Root, action, "b", "") { BucketAccess = new BucketAccess(Tenant) };
        Assert.Equal(isAllowed, IsAllowed(AccessRules.Decide(request)));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Identity = Root with { Account = Account.Of("444455556666") } })));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Identity = Alice })));
    }

    [Fact]
    public void Whoever_a_bucket_is_shared_with_cannot_replace_its_policy()
    {
        const string open = "{'Effect':'Allow','Principal':{'AWS':'111122223333'},'Action':'s3:*',"
            + "'Resource':['arn:aws:s3:::b','arn:aws:s3:::b/*']}";
        AccessRequest request = new(Root with { Account = Tenant }, Get, "b", "k")
        {
            BucketAccess = new BucketAccess(Account.Store) { Policy = PolicyBuilder.Bucket("b", open) },
        };
        Assert.True(IsAllowed(AccessRules.Decide(request)));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Action = "s3:PutBucketPolicy", Key = "" })));
    }

    [Theory]
    [InlineData(null, null, AccessReason.NothingAllows)]
    [InlineData(Allow, null, AccessReason.OtherAccountDoesNotAllow)]
    [InlineData(null, "'*'", AccessReason.OwnAccountDoesNotAllow)]
    [InlineData(Allow, "'*'", AccessReason.StatementAllows)]
    [InlineData(Allow, "{'AWS':'111122223333'}", AccessReason.StatementAllows)]
    [InlineData(Allow, "{'AWS':'arn:aws:iam::111122223333:root'}", AccessReason.StatementAllows)]
    [InlineData(Allow, "{'CanonicalUser':'79a5'}", AccessReason.StatementAllows)]
    [InlineData(Allow, "{'AWS':'arn:aws:iam::111122223333:user/alice'}", AccessReason.StatementAllows)]
    [InlineData(Allow, "{'AWS':'arn:aws:iam::111122223333:user/bob'}", AccessReason.OtherAccountDoesNotAllow)]
    [InlineData(Allow, "{'AWS':'arn:aws:iam::000000000000:user/alice'}", AccessReason.OtherAccountDoesNotAllow)]
    [InlineData(Deny, "'*'", AccessReason.StatementDenies)]
    public void Across_accounts_both_sides_must_allow(string? own, string? principal, AccessReason reason) =>
        Assert.Equal(reason, Decide(Stranger, own, null, principal is null ? null : Open("Allow", principal)).Reason);

    // AWS's table of bucket policies and implicit denies in other policies of the same account.
    [Theory]
    [InlineData("{'AWS':'000000000000'}", null, null, false)]
    [InlineData("{'AWS':'arn:aws:iam::000000000000:user/alice'}", null, null, true)]
    [InlineData("{'AWS':'arn:aws:iam:::user/alice'}", null, null, true)]
    [InlineData("{'AWS':'arn:aws:iam::000000000000:user/alice'}", null, Unrelated, false)]
    [InlineData("{'AWS':'arn:aws:iam::000000000000:user/alice'}", null, Allow, true)]
    [InlineData("{'AWS':'arn:aws:sts::000000000000:assumed-role/alice/job'}", null, Unrelated, true)]
    [InlineData("{'AWS':'arn:aws:sts::000000000000:assumed-role/alice/other'}", null, Unrelated, false)]
    [InlineData("{'AWS':'arn:aws:sts::000000000000:assumed-role/alice/job'}", null, Deny, false)]
    [InlineData("'*'", null, Unrelated, true)]
    public void Bucket_policy_stands_by_itself_the_more_closely_it_names_the_caller(
        string principal, string? own, string? session, bool isAllowed) =>
        Assert.Equal(isAllowed, IsAllowed(Decide(Session, own, session, Open("Allow", principal))));

    [Fact]
    public void An_arn_without_an_account_means_that_of_the_bucket()
    {
        AccessRequest request = new(Stranger, "s3:GetObject", "b", "k")
        {
            BucketAccess = new BucketAccess(Stranger.Account) { Policy = Open("Allow", "{'AWS':'arn:aws:iam:::user/alice'}") },
        };
        Assert.True(IsAllowed(AccessRules.Decide(request)));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Identity = Alice })));
    }

    [Fact]
    public void NotPrincipal_denies_everybody_else()
    {
        PolicyDocument policy = PolicyBuilder.Bucket(
            "b", Allow.Replace("{", "{'Principal':'*',", StringComparison.Ordinal),
            Deny.Replace("{", "{'NotPrincipal':{'AWS':'arn:aws:iam::000000000000:user/alice'},", StringComparison.Ordinal));
        Assert.True(IsAllowed(Decide(Alice, null, null, policy)));
        Assert.False(IsAllowed(Decide(Alice with { Name = "bob" }, Allow, null, policy)));
        Assert.False(IsAllowed(Decide(Identity.Anonymous, null, null, policy)));
    }

    [Theory]
    [InlineData("Allow", "'*'", true)]
    [InlineData("Allow", "{'AWS':'*'}", true)]
    [InlineData("Allow", "{'AWS':'000000000000'}", false)]
    [InlineData("Deny", "'*'", false)]
    public void Anonymous_may_do_what_is_open_to_everybody(string effect, string principal, bool isAllowed) =>
        Assert.Equal(isAllowed, IsAllowed(Decide(Identity.Anonymous, null, null, Open(effect, principal))));

    [Theory]
    [InlineData("s3:GetObject", false)]
    [InlineData("s3:PutBucketAcl", false)]
    [InlineData("s3:GetBucketPolicy", true)]
    [InlineData("s3:PutBucketPolicy", true)]
    [InlineData("s3:DeleteBucketPolicy", true)]
    public void Root_can_always_mend_a_policy_that_locks_everybody_out(string action, bool isAllowed)
    {
        PolicyDocument policy = PolicyBuilder.Bucket(
            "b", "{'Effect':'Deny','Principal':'*','Action':'*','Resource':['arn:aws:s3:::b','arn:aws:s3:::b/*']}");
        AccessRequest request = new(Root, action, "b", "") { BucketAccess = new BucketAccess(Account.Store) { Policy = policy } };
        Assert.Equal(isAllowed, IsAllowed(AccessRules.Decide(request)));
        Assert.False(IsAllowed(AccessRules.Decide(request with
        {
            Identity = Alice,
            Policies = new CallerPolicies([PolicyBuilder.Identity("{'Effect':'Allow','Action':'s3:*','Resource':'*'}")]),
        })));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Identity = Root with { Account = Tenant } })));
        Assert.Equal(isAllowed, IsAllowed(AccessRules.Decide(request with { Action = action.ToUpperInvariant() })));
    }

    [Fact]
    public void Root_needs_no_policy_in_its_account_and_one_in_others()
    {
        Assert.Equal(AccessReason.Root, Decide(Root, null, null, null).Reason);
        Assert.Equal(AccessReason.OtherAccountDoesNotAllow, Decide(Root with { Account = Tenant }, null, null, null).Reason);
        Assert.True(IsAllowed(Decide(Root with { Account = Tenant }, null, null, Open("Allow", "{'AWS':'111122223333'}"))));
    }

    // MinIO CVE-2025-62506: the policy of a session or service account was skipped for what concerns its own account.
    // CVE-2024-24747: so a key could rewrite its own restrictions.
    [Theory]
    [InlineData("admin:UpdateServiceAccount")]
    [InlineData("admin:CreateServiceAccount")]
    [InlineData("admin:ChangeMyPassword")]
    [InlineData("s3:PutObject")]
    [InlineData("s3:UnknownOperation")]
    public void CVE_2025_62506_session_policy_limits_whatever_is_asked(string action)
    {
        var session = PolicyBuilder.Session(Allow);
        foreach (Identity identity in new[] { Root, Session })
        {
            var policies = new CallerPolicies([BuiltInPolicies.Find("consoleAdmin")!], session);
            Assert.False(IsAllowed(AccessRules.Decide(new AccessRequest(identity, action, "", "") { Policies = policies })));
            Assert.True(IsAllowed(AccessRules.Decide(new AccessRequest(identity, Get, "b", "k") { Policies = policies })));
        }
    }

    // MinIO CVE-2023-25812: a Deny did not count for who may bypass governance retention. RustFS GHSA-xgr5: no Deny was taken
    // for an Allow.
    [Fact]
    public void CVE_2023_25812_and_GHSA_xgr5_deny_counts_and_its_absence_allows_nothing()
    {
        const string Bypass = "s3:BypassGovernanceRetention";
        PolicyDocument all = PolicyBuilder.Identity("{'Effect':'Allow','Action':'s3:*','Resource':'*'}");
        PolicyDocument deny = PolicyBuilder.Identity($"{{'Effect':'Deny','Action':'{Bypass}','Resource':'*'}}");
        AccessRequest request = new(Alice, Bypass, "b", "k");
        Assert.True(IsAllowed(AccessRules.Decide(request with { Policies = new CallerPolicies([all]) })));
        Assert.False(IsAllowed(AccessRules.Decide(request with { Policies = new CallerPolicies([all, deny]) })));
        Assert.False(IsAllowed(AccessRules.Decide(new AccessRequest(Alice, Get, "b", "k") { Policies = new CallerPolicies([deny]) })));
    }

    // RustFS GHSA-3ppv: GetObject was enough for old versions. GHSA-x298: ListBucket was enough to list them for anybody.
    [Theory]
    [InlineData("s3:GetObject", "s3:GetObjectVersion")]
    [InlineData("s3:ListBucket", "s3:ListBucketVersions")]
    [InlineData("s3:DeleteObject", "s3:DeleteObjectVersion")]
    public void GHSA_3ppv_and_GHSA_x298_action_does_not_include_the_one_for_versions(string granted, string asked)
    {
        PolicyDocument policy = PolicyBuilder.Bucket(
            "b", $"{{'Effect':'Allow','Principal':'*','Action':'{granted}','Resource':'arn:aws:s3:::*'}}");
        var access = new BucketAccess(Account.Store) { Policy = policy };
        Assert.True(IsAllowed(AccessRules.Decide(new AccessRequest(Identity.Anonymous, granted, "b", "") { BucketAccess = access })));
        Assert.False(IsAllowed(AccessRules.Decide(new AccessRequest(Identity.Anonymous, asked, "b", "") { BucketAccess = access })));
    }

    // In AWS the resources of such a statement keep it away from all other services.
    [Theory]
    [InlineData("'Action':'*','Resource':'arn:aws:s3:::b/*'", false)]
    [InlineData("'Action':['s3:*','*:*'],'Resource':'arn:aws:s3:::*'", false)]
    [InlineData("'NotAction':'s3:DeleteBucket','Resource':'arn:aws:s3:::*'", false)]
    [InlineData("'Action':'*','Resource':'*'", true)]
    [InlineData("'NotAction':'s3:DeleteBucket','Resource':'*'", true)]
    [InlineData("'Action':'*','NotResource':'arn:aws:s3:::b'", true)]
    [InlineData("'Action':'admin:*','Resource':'arn:aws:s3:::*'", true)]
    public void Rights_on_buckets_do_not_include_administration(string statement, bool isAllowed)
    {
        var policies = new CallerPolicies([PolicyBuilder.Identity($"{{'Effect':'Allow',{statement}}}")]);
        Assert.Equal(isAllowed, IsAllowed(AccessRules.Decide(
            new AccessRequest(Alice, "admin:CreateUser", "", "") { Policies = policies })));
    }

    [Fact]
    public void Action_that_no_policy_can_name_is_refused_to_users()
    {
        var policies = new CallerPolicies([PolicyBuilder.Identity("{'Effect':'Allow','Action':'*','Resource':'*'}")]);
        Assert.Equal(
            AccessReason.UnknownAction,
            AccessRules.Decide(new AccessRequest(Alice, "s3:UnknownOperation", "b", "") { Policies = policies }).Reason);
    }

    [Theory]
    [InlineData("'*'", "", true)]
    [InlineData("{'AWS':['000000000000','*']}", "", true)]
    [InlineData("{'AWS':'111122223333'}", "", false)]
    [InlineData("'*'", "'IpAddress':{'aws:SourceIp':'203.0.113.0/24'}", false)]
    [InlineData("'*'", "'IpAddress':{'aws:SourceIp':'0.0.0.0/1'}", true)]
    [InlineData("'*'", "'NotIpAddress':{'aws:SourceIp':'203.0.113.0/24'}", true)]
    [InlineData("'*'", "'StringEquals':{'aws:SourceVpc':'vpc-91237329'}", false)]
    [InlineData("'*'", "'StringLike':{'aws:SourceVpc':'vpc-*'}", true)]
    [InlineData("'*'", "'StringLike':{'aws:Referer':'https://example.com/a'}", true)]
    public void Policy_is_public_unless_it_is_limited_to_fixed_values(string principal, string condition, bool isPublic)
    {
        PolicyDocument policy = PolicyBuilder.Bucket(
            "b",
            $"{{'Effect':'Allow','Principal':{principal},'Action':'{Get}','Resource':'arn:aws:s3:::b/*',"
                + $"'Condition':{{{condition}}}}}");
        Assert.Equal(isPublic, policy.IsPublic);
    }

    [Fact]
    public void Restricted_public_policy_opens_a_bucket_only_to_its_account()
    {
        var access = new BucketAccess(Account.Store)
        {
            Policy = Open("Allow", "'*'"),
            PublicAccessBlock = new PublicAccessBlock(false, false, false, RestrictsPublicBuckets: true),
        };
        Assert.Equal(AccessReason.PublicAccessIsBlocked, Decide(Identity.Anonymous, null, null, access).Reason);
        Assert.Equal(AccessReason.PublicAccessIsBlocked, Decide(Stranger, Allow, null, access).Reason);
        Assert.True(IsAllowed(Decide(Alice, null, null, access)));
        Assert.True(IsAllowed(Decide(Stranger, Allow, null, access with { Policy = Open("Allow", "{'AWS':'111122223333'}") })));
    }

    [Theory]
    [InlineData(AclGrant.AllUsers, AclPermission.Read, true, true, true)]
    [InlineData(AclGrant.AllUsers, AclPermission.Write, false, false, false)]
    [InlineData(AclGrant.AllUsers, AclPermission.FullControl, true, true, true)]
    [InlineData(AclGrant.AuthenticatedUsers, AclPermission.Read, false, true, true)]
    [InlineData("79a5", AclPermission.Read, false, true, false)]
    public void List_of_an_object_grants_reading(
        string grantee, AclPermission permission, bool toAnybody, bool toStranger, bool isPublic)
    {
        var acl = new AccessControlList(Account.StoreCanonicalId, [new AclGrant(grantee, permission)]);
        var access = new BucketAccess(Account.Store) { Acl = new AccessControlList(Account.StoreCanonicalId, []) };
        var blocked = access with { PublicAccessBlock = new PublicAccessBlock(false, IgnoresPublicAcls: true, false, false) };
        Assert.Equal(toAnybody, IsAllowed(Decide(Identity.Anonymous, null, null, access, acl)));
        Assert.Equal(toStranger, IsAllowed(Decide(Stranger, Allow, null, access, acl)));
        Assert.False(IsAllowed(Decide(Stranger, null, null, access, acl)));
        Assert.Equal(toStranger && !isPublic, IsAllowed(Decide(Stranger, Allow, null, blocked, acl)));
        Assert.False(IsAllowed(Decide(Identity.Anonymous, null, null, access with { Acl = null }, acl)));
    }

    [Theory]
    [InlineData(AclPermission.Read, "s3:ListBucket", true)]
    [InlineData(AclPermission.Read, "s3:PutObject", false)]
    [InlineData(AclPermission.Write, "s3:PutObject", true)]
    [InlineData(AclPermission.Write, "s3:DeleteBucket", false)]
    [InlineData(AclPermission.ReadAcp, "s3:GetBucketAcl", true)]
    [InlineData(AclPermission.WriteAcp, "s3:PutBucketAcl", true)]
    [InlineData(AclPermission.FullControl, "s3:PutBucketPolicy", false)]
    public void List_of_a_bucket_grants_what_its_permissions_mean(AclPermission permission, string action, bool isAllowed)
    {
        var acl = new AccessControlList(Account.StoreCanonicalId, [new AclGrant(AclGrant.AllUsers, permission)]);
        AccessRequest request = new(Identity.Anonymous, action, "b", "") { BucketAccess = new BucketAccess(Account.Store) { Acl = acl } };
        Assert.Equal(isAllowed, IsAllowed(AccessRules.Decide(request)));
    }

    [Fact]
    public void Object_of_another_account_is_opened_by_its_owner_and_not_by_the_bucket()
    {
        var acl = new AccessControlList(Tenant.CanonicalId, []);
        var access = new BucketAccess(Account.Store)
        {
            Acl = new AccessControlList(Account.StoreCanonicalId, []),
            Policy = Open("Allow", "'*'"),
        };
        Assert.False(IsAllowed(Decide(Identity.Anonymous, null, null, access, acl)));
        Assert.False(IsAllowed(Decide(Alice, Allow, null, access, acl)));
        Assert.True(IsAllowed(Decide(Stranger, Allow, null, access, acl)));
        Assert.False(IsAllowed(Decide(Stranger, Allow, null, access with { Policy = Open("Deny", "'*'") }, acl)));
    }

    /// <summary>Seeded. Two rules that hold for all policies: a Deny never adds access, and order does not matter.</summary>
    [Fact]
    public void Denying_never_allows_and_order_does_not_matter()
    {
        var random = new Random(20304);
        int allowedCount = 0;
        for (int round = 0; round < 300; round++)
        {
            string[] own = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => Write(random, ""))];
            string[] shared = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Write(random, "'Principal':'*',"))];
            Identity identity = Pick(random, Alice, Stranger, Identity.Anonymous, Root);
            AccessRequest request = new(
                identity, Pick(random, Get, "s3:PutObject", "s3:ListBucket"), "b", Pick(random, "", "x", "x/y"));
            bool isAllowed = Evaluate(request, own, shared);
            allowedCount += isAllowed ? 1 : 0;

            random.Shuffle(own);
            random.Shuffle(shared);
            Assert.Equal(isAllowed, Evaluate(request, own, shared));

            string deny = Write(random, "").Replace("Allow", "Deny", StringComparison.Ordinal);
            string denyAll = deny.Replace("{'Effect", "{'Principal':'*','Effect", StringComparison.Ordinal);
            Assert.True(isAllowed || !Evaluate(request, [.. own, deny], shared), $"{deny} gives access to {request}");
            Assert.True(isAllowed || !Evaluate(request, own, [denyAll, .. shared]), $"{denyAll} gives access to {request}");
        }

        Assert.InRange(allowedCount, 50, 250);
    }

    private static bool Evaluate(in AccessRequest request, string[] own, string[] shared) =>
        IsAllowed(AccessRules.Decide(request with
        {
            Policies = request.Identity.Kind == IdentityKind.User ? new CallerPolicies([PolicyBuilder.Identity(own)]) : null,
            BucketAccess = new BucketAccess(Account.Store) { Policy = PolicyBuilder.Bucket("b", shared) },
        }));

    private static string Write(Random random, string principal)
    {
        string effect = Pick(random, "Allow", "Allow", "Deny");
        string action = Pick(random, "'Action':'s3:*'", "'Action':['s3:GetObject','s3:List*']", "'NotAction':'s3:PutObject'");
        string resource = Pick(
            random, "'Resource':'*'", "'Resource':'arn:aws:s3:::b/x*'", "'NotResource':'arn:aws:s3:::b/x'", "'Resource':'arn:aws:s3:::b'");
        string condition = Pick(random, "", "", ",'Condition':{'StringNotEquals':{'aws:username':'bob'}}");
        return $"{{{principal}'Effect':'{effect}',{action},{resource}{condition}}}";
    }

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];

    private static bool IsAllowed(AccessDecision decision) => decision.Verdict == AccessVerdict.Allowed;

    [Fact]
    public void Everybody_who_signs_in_is_still_limited_by_a_session()
    {
        PolicyDocument users = PolicyBuilder.Bucket(
            "b",
            $"{{'Effect':'Allow','Principal':'*','Action':'{Get}','Resource':'arn:aws:s3:::b/*',"
                + "'Condition':{'StringLike':{'aws:username':'*'}}}");
        Assert.Equal(AccessVerdict.Allowed, Decide(Alice, null, null, users).Verdict);
        Assert.Equal(AccessReason.SessionPolicyLimits, Decide(Session, Allow, Unrelated, users).Reason);
        Assert.Equal(AccessVerdict.Allowed, Decide(Session, Allow, Unrelated, Open("Allow", "'*'")).Verdict);
    }

    private static PolicyDocument Open(string effect, string principal) => PolicyBuilder.Bucket(
        "b", $"{{'Effect':'{effect}','Principal':{principal},'Action':'{Get}','Resource':'arn:aws:s3:::b/*'}}");

    private static AccessDecision Decide(Identity identity, string? own, string? session, PolicyDocument? bucket) =>
        Decide(identity, own, session, new BucketAccess(Account.Store) { Policy = bucket });

    private static AccessDecision Decide(
        Identity identity, string? own, string? session, BucketAccess access, AccessControlList? acl = null) =>
        AccessRules.Decide(new AccessRequest(identity, Get, "b", "k")
        {
            Policies = new CallerPolicies(
                own is null ? [] : [PolicyBuilder.Identity(own)], session is null ? null : PolicyBuilder.Session(session)),
            BucketAccess = access,
            ObjectAcl = acl,
        });
}
