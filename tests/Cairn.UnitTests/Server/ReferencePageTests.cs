using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Admin.Metrics;
using Cairn.Admin.Routing;
using Cairn.Http.Targets;
using Cairn.S3.Requests;
using Cairn.S3.Routing;
using Cairn.Server.Options;
using Cairn.Tables.Log;
using Cairn.TablesApi.Metrics;
using Cairn.TablesApi.Rest;
using Cairn.Telemetry.Metrics;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Server;

/// <summary>
/// The reference pages are made from the tables and commands they describe. With CAIRN_UPDATE_DOCS set the pages are
/// written; otherwise they are compared.
/// </summary>
public sealed class ReferencePageTests
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The console's API types are generated from this file and the next, so they cannot drift from the server.</summary>
    [Fact]
    public void The_committed_OpenAPI_document_matches_the_admin_API() =>
        Compare("docs/reference/admin-api.openapi.json", AdminOpenApi.Create().ToJsonString(Indented) + "\n");

    [Fact]
    public void The_committed_OpenAPI_document_matches_the_tables_API() =>
        Compare("docs/reference/tables-api.openapi.json", TablesOpenApi.Create().ToJsonString(Indented) + "\n");

    [Fact]
    public void The_configuration_page_shows_every_setting()
    {
        var page = new StringBuilder();
        page.Append("# Node configuration\n\n");
        page.Append("Generated from `src/Cairn.Server/Options/ServerSettings.cs`; do not edit.\n\n");
        page.Append("A flag overrides the environment. If a setting has several variables, the first one that is set applies. An empty\n");
        page.Append("variable is treated as unset. If the configuration is invalid, the node reports all problems at once and does\n");
        page.Append("not start.\n\n");
        page.Append("A *secret* has no flag, because every process on the machine can read a command line. To read\n");
        page.Append("it from a file, append `_FILE` to a variable name and set it to the path of the file.\n\n");
        page.Append("A *repeatable* setting can configure an additional provider or target: add a suffix of your\n");
        page.Append("choice to the variable, such as `_SECOND`.\n\n");
        page.Append("Other variables that begin with `CAIRN_`, `MINIO_` or `RUSTFS_` are logged and ignored, unless one\n");
        page.Append("requests an unsupported security feature: an external key service (`MINIO_KMS_KES_ENDPOINT`), a lock on all\n");
        page.Append("buckets (`MINIO_WORM`), sign-in other than OpenID Connect and LDAP, or additional audit log destinations. The node\n");
        page.Append("then refuses to start, since data would be less protected than intended. It also rejects what looks like\n");
        page.Append("a misspelled storage class or certificate setting.\n\nTable settings are on [a separate page](tables.md).\n");
        foreach (Setting setting in ServerSettings.All.Where(setting => !setting.IsHidden))
        {
            string title = setting.IsPositional || setting.IsSecret ? setting.EnvironmentName : setting.Flag;
            page.Append(null, $"\n## `{title}`\n\n{setting.Description}\n\n");
            page.Append(null, $"- Environment: {string.Join(", ", setting.EnvironmentNames.Select(name => $"`{name}`"))}\n");
            if (setting.IsSecret)
            {
                page.Append(setting.HasFileSetting ? "- Secret; a separate setting names its file\n" : "- Secret\n");
            }

            if (setting.IsRepeatable)
            {
                page.Append("- Repeatable\n");
            }

            page.Append(null, $"- Accepted: {setting.Accepted}\n");
            if (setting.Default is not null)
            {
                page.Append(null, $"- Default: `{setting.Default}`\n");
            }
        }

        Compare("docs/reference/configuration.md", page.ToString());
    }

    [Fact]
    public void The_page_of_tables_shows_every_setting_and_metric()
    {
        static string Code(IEnumerable<string?> names) => string.Join(", ", names.OfType<string>().Select(name => $"`{name}`"));
        var page = new StringBuilder("# Table settings and metrics\n\n");
        page.Append("Generated from `src/Cairn.Server/Options/TableServiceSettings.cs` and `src/Cairn.TablesApi/Metrics`; do not edit. ");
        page.Append("For how to use them, see [operation](../tables/operation.md).\n\n## Settings\n\n");
        page.Append("If a setting has several names, the first one that is set applies. Only `cairn tables` reads unprefixed variables.\n");
        page.Append("Secrets have no flag. To read one from a file, append `_FILE` to a prefixed variable and set it to the path.\n\n");
        page.Append("| flag and variables | YAML | meaning | accepted | default |\n|---|---|---|---|---|\n");
        foreach (Setting setting in TableServiceSettings.All)
        {
            string?[] names = [setting.HasFlag ? setting.Flag : null, .. setting.EnvironmentNames, setting.UnprefixedAlias];
            string scope = setting.IsForTablesCommand ? " Only for `cairn tables`." : "";
            page.Append(null, $"| {Code(names)} | {Code(setting.YamlKeys)} | ");
            page.Append(null, $"{setting.Description}{scope} | {setting.Accepted} | ");
            page.Append(null, $"{Code([setting.Default])} |\n");
        }

        page.Append("\n## Metrics\n\n| name | kind | labels | description |\n|---|---|---|---|\n");
        TableMetrics metrics = new();
        foreach ((MetricFamily family, IReadOnlyList<string> labels) in metrics.All.Select(series => (series.Family, series.Labels))
            .Concat(SourceSeries.Families.Select(family => (family, (IReadOnlyList<string>)[SourceSeries.Label])))
            .Concat(metrics.ReadGauges(new LogBacklog(0, 0, 0, 0), true, null, 0)
                .Select(gauge => (gauge.Family, (IReadOnlyList<string>)[]))))
        {
            page.Append(null, $"| `{family.Name}` | {family.Kind} | {Code(labels)} | {family.Help} |\n");
        }

        Compare("docs/reference/tables.md", page.ToString());
    }

    [Fact]
    public void The_command_line_page_shows_every_command() =>
        Compare("docs/reference/cli.md", CommandLinePage.Create());

    [Fact]
    public void The_page_of_the_S3_API_shows_every_operation()
    {
        const string Path = "docs/reference/s3.md";
        const string Start = "<!-- operations: made by ReferencePageTests -->\n";
        const string End = "<!-- end of operations -->\n";
        string page = Repository.Read(Path);
        int start = page.IndexOf(Start, StringComparison.Ordinal) + Start.Length;
        int end = page.IndexOf(End, StringComparison.Ordinal);
        var table = new StringBuilder("\n| Operation | Request | Action | Supported |\n|---|---|---|---|\n");
        foreach (OperationRow row in OperationTable.Rows
            .OrderBy(row => row.Handler is null)
            .ThenBy(row => row.Name, StringComparer.Ordinal))
        {
            string there = row.Handler is null ? "no" : row.Missing.Length == 0 ? "works" : $"partly; missing: {row.Missing}";
            table.Append(null, $"| {row.Name} | `{Describe(row)}` | `{row.Action}` | {there} |\n");
        }

        Compare(Path, $"{page[..start]}{table}\n{page[end..]}");
    }

    [Fact]
    public void The_page_of_metrics_shows_every_metric()
    {
        var page = new StringBuilder("# Metrics\n\nGenerated from `src/Cairn.Telemetry/Metrics`; do not edit. For how to use them, see ");
        page.Append("[metrics](../operate/metrics.md).\n\n## `/cairn/metrics`\n\n| name | kind | description |\n|---|---|---|\n");
        foreach (MetricFamily family in CairnMetrics.All)
        {
            page.Append(null, $"| `{family.Name}` | {family.Kind} | {family.Help} |\n");
        }

        page.Append("\n## MinIO metric names\n\nThe MinIO-compatible endpoints return only the metrics listed here.\n\n");
        page.Append("| `/minio/v2/metrics/` | `/minio/metrics/v3/` | description |\n|---|---|---|\n");
        foreach (MinioMetric metric in MinioMetrics.All)
        {
            page.Append(null, $"| {Describe(metric.Second)} | {Describe(metric.Third)} | {metric.Help} |\n");
        }

        Compare("docs/reference/metrics.md", page.ToString());
    }

    private static string Describe((string Collection, string Name)? metric) =>
        metric is (var collection, var name) ? $"{collection}: `{name}`" : "";

    private static string Describe(OperationRow row)
    {
        string path = row.Level switch
        {
            ResourceLevel.Object => "/bucket/key",
            ResourceLevel.Bucket => "/bucket",
            _ => "/",
        };
        string parameters = string.Join('&', new[]
        {
            row.SubResource,
            row.Distinction switch
            {
                Distinction.ListType2 => "list-type=2",
                Distinction.DirectoryBuckets => "max-directory-buckets",
                Distinction.Part => "part",
                Distinction.Named => row.Level == ResourceLevel.Object ? "annotationName=..." : "id=...",
                _ => "",
            },
        }.Where(parameter => parameter.Length > 0));
        string header = row.Distinction == Distinction.CopySource ? " with x-amz-copy-source" : "";
        return $"{row.Method} {path}{(parameters.Length > 0 ? "?" : "")}{parameters}{header}";
    }

    private static void Compare(string path, string expected)
    {
        if (Environment.GetEnvironmentVariable("CAIRN_UPDATE_DOCS") is { Length: > 0 })
        {
            File.WriteAllText(Path.Combine(Repository.Root, path), expected);
        }

        Assert.Equal(expected, Repository.Read(path));
    }
}
