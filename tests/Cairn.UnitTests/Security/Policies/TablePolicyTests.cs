using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Documents;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Security.Policies;

/// <summary>A statement is written as "effect action resource". ! stands for Not, @ for a table's ARN, and # for an S3 ARN.</summary>
public sealed class TablePolicyTests
{
    private static readonly Identity Alice = new(IdentityKind.User, "Alice");

    [Theory]
    [InlineData("Allow s3tables:GetTableData @Sales/Orders", "sales/orders ?")]
    [InlineData("Allow s3tables:* @${aws:username}/*", "alice/notes ?")]
    [InlineData("Allow * @sales/*", "sales/orders ?")]
    [InlineData("Allow s3tables:* !@sales/*", "alice/notes ?")]
    [InlineData("Allow s3tables:* @*", "sales/orders alice/notes ? *")]
    [InlineData("Allow * *", "sales/orders alice/notes ? *")]
    [InlineData("Allow * #*", "")]
    [InlineData("Allow s3tables:* #*", "")]
    [InlineData("Allow !admin:* *", "")]
    [InlineData("Allow !s3tables:GetTableData *", "")]
    [InlineData("Allow admin:ReadTables @sales/*", "")]
    [InlineData("Allow admin:ReadTables *; Deny s3tables:* @sales/*", "alice/notes ?")]
    [InlineData("Allow admin:ReadTables *; Deny !admin:ReadTables *", "sales/orders alice/notes ? *")]
    [InlineData("Allow s3tables:* *; Deny !s3tables:Get* *", "sales/orders alice/notes ? *")]
    [InlineData("Allow s3tables:* *; Deny * !@sales/*", "sales/orders ?")]
    [InlineData("Allow s3tables:* *; Deny admin:ReadTables *", "")]
    [InlineData("Allow s3tables:* *; Deny * *", "")]
    [InlineData("Allow s3tables:* *; Deny *:Get* *", "")]
    [InlineData("Allow s3tables:* *; Deny s3tables:* #cairn-tables/*", "")]
    [InlineData("Allow s3tables:* *; Deny s3tables:* arn:aws:s3tables:::bucket/cairn-tables", "")]
    public void A_policy_decides_which_tables_are_readable(string policy, string readable)
    {
        string[] asked = ["sales/orders", "alice/notes", TableActions.SomeTable, TableActions.EveryTable];
        AccessRequest request = new(Alice, "s3tables:GetTableData", "", "") { Policies = new([Parse(policy)]) };
        Assert.Equal(
            readable, string.Join(' ', asked.Where(table => AccessRules.Evaluate(request with { Key = table }) == AccessVerdict.Allowed)));
    }

    [Theory]
    [InlineData("#cairn-tables/*", "*", true)]
    [InlineData("#cairn-tables*", "*", true)]
    [InlineData("#cairn-*", "*", false)]
    [InlineData("!#photos/*", "*", false)]
    [InlineData("*", "#cairn-tables/*", false)]
    [InlineData("*; Allow s3:* #cairn-tables/other/*", "*", false)]
    public void Only_a_users_own_statement_that_names_a_closed_bucket_opens_it(string own, string session, bool isAllowed)
    {
        AccessRequest request = new(Alice, "s3:GetObject", "cairn-tables", "tables/file")
        {
            Policies = new([Parse($"Allow s3:* {own}")], Parse($"Allow s3:* {session}", PolicyKind.Session)),
            BucketAccess = new(Account.Store) { IsClosed = true },
        };
        Assert.Equal(isAllowed, AccessRules.Evaluate(request) == AccessVerdict.Allowed);
    }

    [Theory]
    [InlineData("Allow s3tables:* @sales/*", "s3tables:* @sales/orders", true)]
    [InlineData("Allow s3tables:* @sales/*", "s3tables:GetTableData @*", false)]
    [InlineData("Allow admin:ReadTables *", "s3tables:Get* @*", true)]
    [InlineData("Allow admin:ReadTables *", "s3tables:PutTableData @*", false)]
    [InlineData("Allow admin:* *; Deny s3tables:* @hr/*", "admin:ReadTables *", false)]
    [InlineData("Allow s3tables:* *; Deny admin:ReadTables *", "s3tables:GetTableData @*", false)]
    [InlineData("Allow s3:* *", "s3:* #*", true)]
    [InlineData("Allow s3:* *", "s3:* #cairn-tables/*", false)]
    [InlineData("Allow s3:* #cairn-tables/*", "s3:* #cairn-tables/*", true)]
    [InlineData("Allow * *", "s3:* #cairn-tables/*", true)]
    public void An_administrator_grants_only_their_own_access_to_tables(string own, string granted, bool isCovered) => Assert.Equal(
        isCovered,
        RightsCoverage.FindMissing(new([Parse(own)]), Parse($"Allow {granted}").Statements[0], closedBucket: "cairn-tables") is null);

    [Fact]
    public void Table_policies_wait_for_all_nodes()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithMigrationMarks : ProtocolRange.WithTablePermissions;
                Assert.Contains("node2", await fixture.Store.Documents.AllowTablePoliciesAsync(default));

                nodes.Versions = _ => ProtocolRange.WithTablePermissions;
                Assert.Null(await fixture.Store.Documents.AllowTablePoliciesAsync(default));
                Assert.Equal(ProtocolRange.WithTablePermissions, nodes.Layout.LeastVersion);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    private static PolicyDocument Parse(string statements, PolicyKind kind = PolicyKind.Identity)
    {
        static string Element(string name, string value) => $"\"{(value[0] == '!' ? "Not" : "")}{name}\":\"{value.TrimStart('!')}\"";
        IEnumerable<string> items = statements
            .Replace("@", "arn:aws:s3tables:::bucket/cairn-tables/table/", StringComparison.Ordinal)
            .Replace("#", "arn:aws:s3:::", StringComparison.Ordinal)
            .Split("; ")
            .Select(text => text.Split(' '))
            .Select(words => $"{{{Element("Effect", words[0])},{Element("Action", words[1])},{Element("Resource", words[2])}}}");
        byte[] json = Encoding.UTF8.GetBytes($$"""{"Version":"2012-10-17","Statement":[{{string.Join(',', items)}}]}""");
        return PolicyParser.ParseIdentityPolicy("p", kind, json, out string? problem) ?? throw new FormatException(problem);
    }
}
