namespace Cairn.Client.Admin;

/// <summary>Where the admin API is; the version is part of the path.</summary>
public static class AdminPaths
{
    /// <summary>What every path begins with, on the port of the S3 API. No bucket can have this name.</summary>
    public const string Root = "/cairn/admin/v1/";

    /// <summary>GET: <see cref="ClusterStatus"/>. With ?jobs=all the other nodes are asked for their jobs.</summary>
    public const string Cluster = "cluster";

    /// <summary>
    /// GET: <see cref="HealReport"/> of the check that goes on, or of the last one. POST of a <see cref="HealRequest"/>: the
    /// same of the check that was started, or of the one that goes on already.
    /// </summary>
    public const string Heal = "heal";

    /// <summary>GET: a <see cref="LostReport"/> of the versions that cannot be read.</summary>
    public const string Lost = "lost";

    /// <summary>POST: deletes the unreadable version that the parameter "id" names.</summary>
    public const string LostGiveUp = "lost/give-up";

    /// <summary>
    /// POST: replaces the unreadable version that the parameter "id" names with the last readable state.
    /// </summary>
    public const string LostRevert = "lost/revert";

    /// <summary>GET: <see cref="VerdictReport"/>, whether all is well, and what to do.</summary>
    public const string Verdict = "verdict";

    /// <summary>GET: <see cref="BackupReport"/>, the age and results of the scheduled backup.</summary>
    public const string Backup = "backup";

    /// <summary>GET: the description of this API for programs, by the OpenAPI specification.</summary>
    public const string OpenApi = "openapi.json";

    /// <summary>GET: <see cref="CapacityReport"/>.</summary>
    public const string Capacity = "capacity";

    /// <summary>GET: <see cref="MetricHistory"/>.</summary>
    public const string Metrics = "metrics";

    /// <summary>
    /// POST of a <see cref="ShareRequest"/>: <see cref="ShareReceipt"/> with a link. GET with ?bucket= and ?key=: <see cref="ShareList"/>.
    /// DELETE with ?id= ends a link.
    /// </summary>
    public const string Shares = "shares";

    /// <summary>
    /// GET with ?follower=, ?bucket= and ?after=: <see cref="ChangesReport"/> of what changed in the bucket behind a position.
    /// </summary>
    public const string Changes = "changes";

    /// <summary>POST with ?follower= and ?position=: the follower has dealt with everything up to there.</summary>
    public const string ChangesConfirm = "changes/confirm";

    /// <summary>
    /// GET: all <see cref="FollowerReport"/>. POST with ?name=: the one of that name, who follows from now on unless it did already;
    /// also with ?bucket=, which then has to exist.
    /// DELETE with ?name= ends its following.
    /// </summary>
    public const string ChangesFollowers = "changes/followers";

    /// <summary>GET, with ?prefix= and ?after= for names: <see cref="BucketsReport"/>.</summary>
    public const string Buckets = "buckets";

    /// <summary>GET with ?bucket= and ?prefix=: <see cref="PrefixReport"/>. POST: the store keeps all figures from now on.</summary>
    public const string Usage = "usage";

    /// <summary>GET and PUT with ?bucket=: <see cref="QuotaSetting"/>.</summary>
    public const string Quota = "quota";

    /// <summary>
    /// GET and PUT with ?bucket=, or without it for the identities: <see cref="Admin.MigrationRecord"/>.
    /// </summary>
    public const string MigrationRecord = "migration-record";

    /// <summary>GET: an array of <see cref="LimitReport"/>. POST: <see cref="LimitRequest"/>.</summary>
    public const string Limits = "limits";

    /// <summary>POST: closes the tables bucket to policies that do not name it.</summary>
    public const string TablesBucketClose = "tables-bucket/close";

    /// <summary>POST: confirms that the store's clock is right, so that locks and lifecycle rules expire by it.</summary>
    public const string ClockConfirm = "clock/confirm";

    /// <summary>GET: a list of <see cref="EventTargetReport"/>.</summary>
    public const string EventTargets = "events/targets";

    /// <summary>GET: a list of <see cref="RemoteTargetReport"/>. PUT ?bucket=: a <see cref="RemoteTargetRequest"/>. DELETE ?arn=.</summary>
    public const string RemoteTargets = "replication/targets";

    /// <summary>POST ?arn=: compares a target with its bucket.</summary>
    public const string RemoteResync = "replication/resync";

    /// <summary>GET: <see cref="EncryptionStatus"/>.</summary>
    public const string Encryption = "encryption";

    /// <summary>
    /// POST: <see cref="RotationStatus"/>. Has all data keys encrypted with the master key that new objects take; with ?from= only those
    /// under that master key. One that goes on already is answered as it is.
    /// </summary>
    public const string EncryptionRotate = "encryption/rotate";

    /// <summary>GET: <see cref="LayoutReport"/>.</summary>
    public const string Layout = "layout";

    /// <summary>POST of a <see cref="LayoutChangeRequest"/>: <see cref="LayoutPlanReport"/>; changes nothing.</summary>
    public const string LayoutPlan = "layout/plan";

    /// <summary>POST of a <see cref="LayoutChangeRequest"/>: <see cref="LayoutPlanReport"/>, which is being carried out.</summary>
    public const string LayoutApply = "layout/apply";

    /// <summary>POST: no more moves are begun; <see cref="LayoutReport"/>.</summary>
    public const string LayoutStop = "layout/stop";

    /// <summary>POST: moves go on; <see cref="LayoutReport"/>.</summary>
    public const string LayoutResume = "layout/resume";

    /// <summary>
    /// GET: all <see cref="UserReport"/>. POST of a <see cref="UserRequest"/>: <see cref="KeyReceipt"/> of the new user. DELETE with
    /// ?name=: the user is gone with its keys and memberships.
    /// </summary>
    public const string Users = "users";

    /// <summary>POST with ?name=.</summary>
    public const string UsersEnable = "users/enable";

    /// <summary>POST with ?name=.</summary>
    public const string UsersDisable = "users/disable";

    /// <summary>POST of a <see cref="UserRequest"/>: its policies take the place of those that the user has.</summary>
    public const string UsersPolicies = "users/policies";

    /// <summary>GET lists the roles, POST of a <see cref="RoleRequest"/> stores one, and DELETE removes one.</summary>
    public const string Roles = "roles";

    /// <summary>
    /// GET: all <see cref="GroupReport"/>. POST of a <see cref="GroupRequest"/> adds one, DELETE with ?name= removes one.
    /// </summary>
    public const string Groups = "groups";

    /// <summary>POST of a <see cref="GroupRequest"/>: takes users in and lets others go.</summary>
    public const string GroupsMembers = "groups/members";

    /// <summary>POST with ?name=.</summary>
    public const string GroupsEnable = "groups/enable";

    /// <summary>POST with ?name=.</summary>
    public const string GroupsDisable = "groups/disable";

    /// <summary>
    /// GET: all <see cref="PolicyReport"/>; with ?name= one, with its document. PUT of a document with ?name= stores it, DELETE with
    /// ?name= removes it.
    /// </summary>
    public const string Policies = "policies";

    /// <summary>POST of a <see cref="PolicyAttachment"/>.</summary>
    public const string PoliciesAttach = "policies/attach";

    /// <summary>POST of a <see cref="PolicyAttachment"/>.</summary>
    public const string PoliciesDetach = "policies/detach";

    /// <summary>POST of an <see cref="AccessQuestion"/>: <see cref="AccessAnswer"/>.</summary>
    public const string PoliciesExplain = "policies/explain";

    /// <summary>
    /// GET: all <see cref="KeyReport"/>. POST of a <see cref="KeyRequest"/>: <see cref="KeyReceipt"/> of the new key. DELETE with
    /// ?name= removes one.
    /// </summary>
    public const string Keys = "keys";

    /// <summary>POST of a <see cref="KeyRequest"/>: changes what it has.</summary>
    public const string KeysEdit = "keys/edit";

    /// <summary>POST with ?name=.</summary>
    public const string KeysEnable = "keys/enable";

    /// <summary>POST with ?name=.</summary>
    public const string KeysDisable = "keys/disable";

    /// <summary>
    /// GET: all <see cref="AccountReport"/>. POST with ?name=: <see cref="AccountReceipt"/> of a new account. DELETE with ?id= removes
    /// one.
    /// </summary>
    public const string Accounts = "accounts";

    /// <summary>
    /// POST with ?id=: <see cref="AccountReceipt"/> with a further access key of the account's root; with only=true all others go.
    /// </summary>
    public const string AccountsKeys = "accounts/keys";

    /// <summary>POST with ?id=.</summary>
    public const string AccountsEnable = "accounts/enable";

    /// <summary>POST with ?id=.</summary>
    public const string AccountsDisable = "accounts/disable";

    /// <summary>
    /// GET with ?bucket=: <see cref="LifecycleForecast"/>, what the bucket's lifecycle rules will delete at the next midnight; with
    /// from=, the next part of it. POST with a LifecycleConfiguration as S3 has it: what these rules would delete instead.
    /// </summary>
    public const string LifecycleTry = "lifecycle/try";

    /// <summary>GET: server-sent events with a <see cref="TraceReport"/> each.</summary>
    public const string Trace = "trace";

    /// <summary>GET: <see cref="LogReport"/>; with ?follow=true, server-sent events with one each.</summary>
    public const string Log = "log";

    /// <summary>GET: <see cref="AuditReport"/>.</summary>
    public const string Audit = "audit";

    /// <summary>GET: <see cref="SettingsReport"/>.</summary>
    public const string Settings = "settings";

    /// <summary>Followed by a setting's name. PUT of a <see cref="SettingChange"/>, with ?node= for one node alone.</summary>
    public const string Setting = "settings/";

    /// <summary>Followed by a drive's id. GET: <see cref="DriveReport"/>.</summary>
    public const string Drive = "drives/";

    /// <summary>POST with a drive's id: formats the empty replacement at its path, and starts the rebuild.</summary>
    public const string DriveReplacement = "drive-replacement";

    /// <summary>GET: <see cref="KeyUsageReport"/>.</summary>
    public const string KeysUsage = "keys/usage";

    /// <summary>GET: <see cref="DoctorReport"/>.</summary>
    public const string Doctor = "doctor";

    /// <summary>POST: a stream of <see cref="NetworkProgress"/>.</summary>
    public const string NetworkMeasure = "network/measure";

    /// <summary>POST with ?user= or ?all=true: temporary keys that were issued until now do not count any more.</summary>
    public const string KeysRevokeSessions = "keys/revoke-sessions";

    /// <summary>POST of <see cref="ProposedChange"/>s: a <see cref="RefusedChange"/> for each invalid one.</summary>
    public const string Check = "check";

    /// <summary>POST of a <see cref="RevocationRequest"/>: a <see cref="RevocationReport"/>.</summary>
    public const string Revoke = "revoke";

    /// <summary>GET with ?bucket=: an <see cref="AccessEntry"/> for each way in for anonymous users.</summary>
    public const string PublicAccess = "public-access";

    /// <summary>
    /// On the port of the web console alone. POST of a <see cref="SignInRequest"/>: <see cref="SessionReport"/>, and a cookie that stands
    /// for a signature from then on. GET: the same report. DELETE: the browser forgets the cookie.
    /// </summary>
    public const string Session = "session";

    /// <summary>On the console's port, for everybody. GET: <see cref="StoreReport"/>.</summary>
    public const string SessionStore = "session/store";

    /// <summary>On the console's port. GET: each <see cref="ProviderReport"/>. POST with ?name=: <see cref="ProviderVisit"/>.</summary>
    public const string SessionOpenId = "session/openid";

    /// <summary>On the console's port. POST of a <see cref="ProviderReturn"/> signs in, as one to <see cref="Session"/> does.</summary>
    public const string SessionOpenIdFinish = "session/openid/finish";

    /// <summary>POST: the node that is asked leaves, for its supervisor to start it again; <see cref="RestartReceipt"/>.</summary>
    public const string Restart = "restart";

    /// <summary>GET: <see cref="RestartReport"/>. POST with ?node=: that node leaves unless something stands against it.</summary>
    public const string RestartTurn = "restart/turn";
}
