using Cairn.Client.Settings;
using Cairn.Http.Targets;
using Cairn.Provisioning.Declarations;
using Cairn.S3.Buckets;
using Cairn.S3.Routing;
using Xunit;

namespace Cairn.UnitTests.Client;

/// <summary>A setting that the table lacks would be missing from every backup, migration and export.</summary>
public sealed class BucketSettingTableTests
{
    private static readonly string[] Excluded =
    [
        // The bucket itself and its objects.
        "", "delete", "events", "session", "uploads", "versions",

        // The store's region, and a conclusion from the policy.
        "location", "policyStatus",

        // These change a part of metadataConfiguration.
        "metadataAnnotationTable", "metadataInventoryTable", "metadataJournalTable",
    ];

    [Fact]
    public void Every_bucket_route_is_in_the_table_or_excluded_by_name()
    {
        IEnumerable<string> routes =
            from row in OperationTable.Rows
            where row.Level == ResourceLevel.Bucket && !Excluded.Contains(row.SubResource)
            group row by row.SubResource into rows
            select $"{rows.Key} {rows.Any(row => row.Handler is { Target: not AbsentFeature })} "
                + rows.Any(row => row.Name.StartsWith("List", StringComparison.Ordinal));

        // The quota belongs to the admin API.
        IEnumerable<string> table =
            from kind in BucketSettingTable.All
            where kind.Name != BucketSettingTable.Quota
            select $"{kind.Name} {kind.Phase != SettingPhase.Unsupported} {kind.IsList}";
        Assert.Equal(routes.Order(), table.Order());
    }

    [Fact]
    public void The_table_is_sorted_by_phase()
    {
        SettingPhase[] phases = [.. BucketSettingTable.All.Select(kind => kind.Phase)];
        Assert.Equal(phases.Order(), phases);
    }

    [Fact]
    public void Every_supported_setting_has_a_field_in_a_declaration()
    {
        string[] fields =
        [
            "versioning", "objectLock", "encryption", "tags", "cors", "ownership", "publicAccessBlock", "quota",
            "lifecycle", "notifications", "replication", "metadataTables", "website", "policy", "acl",
        ];
        Assert.Equal(BucketSettingTable.Supported, fields.Select(BucketDeclaration.FindSetting));
    }
}
