namespace Cairn.Cli.Mc;

/// <summary>The supported commands of MinIO's client, and Cairn's replacements for the others.</summary>
internal static class McTable
{
    public static readonly string[] GlobalFlags =
        ["config-dir=", "insecure", "json", "quiet", "no-color", "disable-pager", "debug", "help"];

    /// <summary>The first row that matches applies.</summary>
    public static readonly McCommand[] Commands =
    [
        new("ready", "ALIAS", McReady.RunAsync, "cluster-read maintenance"),
        new("ping", "ALIAS", McStatus.PingAsync, "count= error-count= exit interval="),
        new("admin info", "ALIAS", McStatus.ShowAsync),
        new("alias set|s", "ALIAS URL [KEY] [SECRET]", McAliases.SetAsync, "api= path="),
        new("alias list|ls", "[ALIAS]", McAliases.ListAsync),
        new("alias remove|rm", "ALIAS", McAliases.RemoveAsync),
        new("config host add|a", "ALIAS URL [KEY] [SECRET] [API]", McAliases.SetAsync, "api= lookup="),
        new("config host list|ls", "[ALIAS]", McAliases.ListAsync),
        new("config host remove|rm", "ALIAS", McAliases.RemoveAsync),
        new("mb", "TARGET...", McBuckets.CreateAsync, "ignore-existing region= with-lock with-versioning"),
        new("ls", "TARGET...", McList.RunAsync, "recursive summarize"),
        new("stat", "TARGET...", McStat.RunAsync),
        new("cp", "SOURCE... TARGET", McCopy.RunAsync, "recursive attr= tags= storage-class="),
        new("rm", "TARGET...", McRemove.RunAsync, "recursive force dangerous dry-run older-than= newer-than="),
        new("anonymous|policy set", "LEVEL TARGET", McAnonymous.SetAsync, "recursive"),
        new("anonymous|policy none|private|download|upload|public", "TARGET", McAnonymous.SetAsync, "recursive"),
        new("anonymous|policy set-json", "FILE TARGET", McAnonymous.SetDocumentAsync),
        new("anonymous|policy get|get-json", "TARGET", McAnonymous.GetAsync),
        new("anonymous|policy list", "TARGET", McAnonymous.ListAsync),
        new("version enable|suspend", "TARGET", McBuckets.SetVersioningAsync),
        new("version info", "TARGET", McBuckets.ShowVersioningAsync),
        new("admin user add", "ALIAS [KEY] [SECRET] [POLICY]", McUsers.AddAsync),
        new("admin user enable|disable|remove|rm", "ALIAS USER", McUsers.ChangeAsync),
        new("admin user list|ls", "ALIAS", McUsers.ListAsync),
        new("admin user info", "ALIAS USER", McUsers.ShowAsync),
        new("admin user svcacct add", "ALIAS USER", McKeys.AddAsync, "access-key= " + KeyFlags),
        new("admin user svcacct edit|set", "ALIAS KEY", McKeys.ChangeAsync, KeyFlags),
        new("admin user svcacct enable|disable|remove|rm", "ALIAS KEY", McKeys.ChangeAsync),
        new("admin user svcacct list|ls", "ALIAS USER", McKeys.ListAsync),
        new("admin user svcacct info", "ALIAS KEY", McKeys.ShowAsync),
        new("admin policy create|add", "ALIAS POLICY FILE", McPolicies.CreateAsync),
        new("admin policy remove|rm", "ALIAS POLICY", McPolicies.RemoveAsync),
        new("admin policy list|ls", "ALIAS", McPolicies.ListAsync),
        new("admin policy info", "ALIAS POLICY", McPolicies.ShowAsync),
        new("admin policy attach|detach", "ALIAS POLICY...", McPolicies.AttachAsync, "user= group="),
        new("admin policy set|unset|update", "ALIAS POLICIES user=NAME|group=NAME", McPolicies.SetAsync),
    ];

    private const string KeyFlags = "secret-key= policy= name= description= expiry=";

    /// <summary>Returns the Cairn command that does the work of an mc command.</summary>
    public static string FindReplacement(IReadOnlyList<string> words) => words switch
    {
        ["ls" or "cp" or "mv" or "rm" or "cat" or "stat" or "mb" or "rb" or "du" or "diff" or "ready" or "sql", ..] =>
            "cairn " + words[0],
        ["mirror", ..] => "cairn sync",
        ["pipe" or "put" or "get", ..] => "cairn cp",
        ["find" or "tree", ..] => "cairn ls",
        ["head", ..] => "cairn cat",
        ["share", ..] => "cairn presign",
        ["ping", ..] => "cairn ready",
        ["od", ..] => "cairn bench",
        ["watch", ..] => "cairn admin changes",
        ["quota", ..] or ["admin", "bucket", "quota", ..] => "cairn admin quota",
        ["replicate", ..] or ["admin", "bucket", "remote", ..] => "cairn admin replication",
        ["support", ..] => "cairn admin support-bundle",
        ["ilm" or "event" or "cors" or "encrypt" or "retention" or "tag" or "anonymous" or "policy" or "version", ..] =>
            "cairn apply",
        ["admin", "accesskey", ..] or ["admin", "user", "svcacct", ..] => "cairn admin key",
        ["admin", "user" or "group" or "policy" or "heal" or "trace" or "logs", ..] => "cairn admin " + words[1],
        ["admin", "info", ..] => "cairn admin status",
        ["admin", "service", ..] => "cairn admin restart",
        ["admin", "config", ..] or ["idp", ..] => "cairn admin settings",
        ["admin", "prometheus", ..] => "cairn admin metrics",
        ["admin", "kms", ..] => "cairn admin encryption",
        ["admin", "replicate", ..] => "cairn admin site",
        ["admin", "decommission" or "rebalance", ..] => "cairn admin layout",
        ["admin", ..] => "cairn admin",
        _ => "cairn",
    };
}
