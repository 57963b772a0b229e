using System.Collections;
using System.Text.RegularExpressions;

namespace Cairn.Primitives.Settings;

/// <summary>Environment variables that look as if they were for a node, and that no setting reads.</summary>
/// <remarks>
/// Purpose: an environment written for another store, or with a typo, must not start a node that protects data less than
/// was asked for. Such variables stop the start; all others are told and ignored, since environments hold much that is
/// harmless. Values are never shown: some are secrets.
/// </remarks>
/// <param name="Refused">Reasons not to start, as sentences.</param>
/// <param name="Ignored">What has no effect, as sentences.</param>
public sealed partial record UnknownVariables(IReadOnlyList<string> Refused, IReadOnlyList<string> Ignored)
{
    private static readonly string[] Families = ["CAIRN_", "MINIO_", "RUSTFS_"];

    private static readonly string[] Off = ["", "off", "false", "no", "0", "disabled"];

    private static readonly (Regex Names, string Reason)[] Protections =
    [
        (Encryption(), "encryption with an external key service is not supported; use CAIRN_MASTER_KEY_FILE and CAIRN_AUTO_ENCRYPTION"),
        (Audit(), "this audit log target is not supported; use CAIRN_AUDIT_FILE or a single CAIRN_AUDIT_WEBHOOK"),
        (Identity(), "this external source of users or policies is not supported; use OpenID Connect or LDAP"),
        (Immutability(), "store-wide immutability is not supported; enable object lock on each bucket instead"),
    ];

    /// <param name="environment">All variables of the process.</param>
    /// <param name="known">Every name that a setting reads, and whether it decides how well data is protected.</param>
    public static UnknownVariables Find(IDictionary environment, IReadOnlyDictionary<string, bool> known)
    {
        var refused = new List<string>();
        var ignored = new List<string>();
        foreach (string name in environment.Keys.Cast<string>().Order(StringComparer.Ordinal))
        {
            string value = (string?)environment[name] ?? "";
            if (Families.FirstOrDefault(prefix => name.StartsWith(prefix, StringComparison.Ordinal)) is not { } family
                || known.ContainsKey(name)
                || IsOfKubernetes(name, value))
            {
                continue;
            }

            string? reason = Protections.FirstOrDefault(protection => protection.Names.IsMatch(name[family.Length..])).Reason;
            string? meant = NearestName.Find(
                name, known.Keys.Where(other => other.StartsWith(family, StringComparison.Ordinal)));
            if (meant is not null && known[meant] && IsOfApplication(name, meant))
            {
                meant = null;
            }

            if (reason is not null && !Off.Contains(value.ToLowerInvariant()))
            {
                refused.Add($"{name}: {reason}; unset this variable to start without it");
            }
            else if (reason is null && meant is not null && known[meant])
            {
                refused.Add($"{name}: unknown variable similar to {meant}, which affects data protection; correct or unset it");
            }
            else if (reason is null)
            {
                ignored.Add($"{name} is not known and has no effect{(meant is null ? "" : $"; did you mean {meant}?")}");
            }
        }

        return new UnknownVariables(refused, ignored);
    }

    /// <summary>Kubernetes describes every service of a namespace in each container: one named "minio" gives MINIO_PORT.</summary>
    public static bool IsOfKubernetes(string name, string value) =>
        ServiceLink().IsMatch(name)
        || (name.EndsWith("_PORT", StringComparison.Ordinal) && value.Contains("://", StringComparison.Ordinal));

    // Compose files often give MinIO the application's variables too. MINIO_STORAGE_ACCESS_KEY is close to
    // MINIO_STORAGE_CLASS_RRS, but a different word is no typo.
    private static bool IsOfApplication(string name, string similar)
    {
        string[] words = name.Split('_');
        string[] similarWords = similar.Split('_');
        return words[0] == "MINIO"
            && words.Length == similarWords.Length
            && words.Zip(similarWords).Any(pair => NearestName.Find(pair.First, [pair.Second]) is null);
    }

    [GeneratedRegex("_SERVICE_HOST$|_SERVICE_PORT(_[A-Z0-9_]+)?$|_PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?$")]
    private static partial Regex ServiceLink();

    [GeneratedRegex("^(KMS|SSE|ENCRYPT)")]
    private static partial Regex Encryption();

    [GeneratedRegex("^AUDIT(?!_WEBHOOK_(QUEUE_SIZE|QUEUE_LIMIT|MAX_RETRY|RETRY_INTERVAL|HTTP_TIMEOUT|COMMENT)$)")]
    private static partial Regex Audit();

    // What only a login page needs, and what people see there, asks for nothing.
    [GeneratedRegex(
        "^(IDENTITY(?!_OPENID_(CLIENT_SECRET|SCOPES|REDIRECT_URI|DISPLAY_NAME|COMMENT|HIDE_FROM_UI|VENDOR|KEYCLOAK|EMAIL_CLAIM"
        + "|USERNAME_CLAIM))|IAM|POLICY|LDAP|OPENID|KEYSTONE|SERVER_MTLS)")]
    private static partial Regex Identity();

    [GeneratedRegex("^WORM")]
    private static partial Regex Immutability();
}
