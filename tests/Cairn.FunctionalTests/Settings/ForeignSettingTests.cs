using System.Text.RegularExpressions;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.FunctionalTests.Hosting;
using Cairn.Migration.Adaptation;
using Xunit;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.FunctionalTests.Settings;

/// <summary>Documents as other servers return them. Brackets enclose the parts that must be dropped.</summary>
public sealed partial class ForeignSettingTests(S3Server server)
{
    private const string Rule = "<Rule><ID>a</ID><Status>Enabled</Status>";
    private const string Days = "<Expiration><Days>900</Days></Expiration>";
    private const string Kept = "<Rule><ID>b</ID><Status>Enabled</Status><Filter><Prefix> </Prefix></Filter>"
        + Days + "</Rule>";

    private const string Read = "'Principal':'*','Action':'s3:GetObject','Resource':'@/*'";
    private const string Allow = "{'Effect':'Allow'," + Read + "}";

    [Theory]
    [InlineData(Rule + "<Filter/>[<Transition><Days>3</Days></Transition>]" + Days + "</Rule>")]
    [InlineData("[" + Rule + "<Filter/><NoncurrentVersionTransition><A/></NoncurrentVersionTransition></Rule>]")]
    [InlineData("[" + Rule + "<Filter><Suffix>.tmp</Suffix></Filter>" + Days + "</Rule>]")]
    [InlineData("[" + Rule + "<Filter/><OnlyIf>cold</OnlyIf>" + Days + "</Rule>]")]
    [InlineData("[" + Rule + "<Filter><Tag><Key>aws:a</Key><Value>b</Value></Tag></Filter>" + Days + "</Rule>]")]
    [InlineData(Rule + "<Filter/>" + Days + "[<DelMarkerExpiration><Days>1</Days></DelMarkerExpiration>]</Rule>")]
    [InlineData(Rule + "<Filter/><Expiration><Days>900</Days>"
        + "[<ExpiredObjectAllVersions>true</ExpiredObjectAllVersions>]</Expiration></Rule>")]
    [InlineData(Rule + "<Filter/><Expiration><Days>900</Days>"
        + "[<ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker>]</Expiration></Rule>")]
    [InlineData(Rule + "<Filter/>" + Days + "[<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays>"
        + "<NewerNoncurrentVersions>500</NewerNoncurrentVersions></NoncurrentVersionExpiration>]</Rule>")]
    [InlineData(Rule + "<Filter>[<And>]<Prefix>a</Prefix>[</And>]</Filter>" + Days + "[<Transition/>]</Rule>")]
    public Task Lifecycle_rules_never_delete_more(string rule) =>
        CheckAsync(BucketSettingTable.Lifecycle, $"<LifecycleConfiguration>{rule}{Kept}</LifecycleConfiguration>");

    [Theory]
    [InlineData(Tagging, "<Tagging><TagSet>[<Tag><Key>aws:stack</Key><Value>a</Value></Tag>]"
        + "<Tag><Key>team</Key><Value>b</Value></Tag></TagSet></Tagging>")]
    [InlineData(Versioning, "<VersioningConfiguration><Status>Enabled</Status>[<MfaDelete>Enabled</MfaDelete>"
        + "<ExcludedPrefixes><Prefix>a</Prefix></ExcludedPrefixes>]</VersioningConfiguration>")]
    [InlineData(ObjectLock, "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
        + "<DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days>[<DefaultEventHold><Days>5</Days></DefaultEventHold>]"
        + "</DefaultRetention></Rule></ObjectLockConfiguration>")]
    [InlineData(BucketSettingTable.Encryption, "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
        + "<SSEAlgorithm>aws:kms[:dsse]</SSEAlgorithm>[<KMSMasterKeyID>alias/aws/s3</KMSMasterKeyID>]"
        + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")]
    [InlineData(Cors, "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod>"
        + "[<AllowedMethod>PATCH</AllowedMethod><ExposeHeader>*</ExposeHeader>]</CORSRule>"
        + "[<CORSRule><AllowedOrigin>*a*</AllowedOrigin><AllowedMethod>PUT</AllowedMethod></CORSRule>]"
        + "</CORSConfiguration>")]
    [InlineData(Website, "<WebsiteConfiguration><IndexDocument><Suffix>i</Suffix>[<Type>0</Type>]</IndexDocument>"
        + "[<RoutingRules><RoutingRule><Condition><KeySuffixEquals>a</KeySuffixEquals></Condition>"
        + "<Redirect><HostName>a.test</HostName></Redirect></RoutingRule></RoutingRules>]</WebsiteConfiguration>")]
    public Task Only_the_foreign_elements_are_dropped(string name, string document) => CheckAsync(name, document);

    [Theory]
    [InlineData("[{'Effect':'Allow','Principal':{'AWS':'arn:aws:iam::cloudfront:user/CloudFront Origin Access "
        + "Identity E1'},'Action':'s3:GetObject','Resource':'@/*'},]")]
    [InlineData("[{'Effect':'Allow'," + Read + ",'Condition':{'StringEquals':{'aws:SourceOwner':'1'}}},]")]
    [InlineData("{'Effect':'Deny'," + Read + ",'Condition':{['StringEquals':{'aws:SourceOwner':'1'}]}},")]
    [InlineData("{'Effect':'Deny','Principal':'*','Action':(['s3:Teleport',]'s3:PutObject'),"
        + "'Resource':('@/*'[,'arn:aws:s3:us-east-1:111122223333:accesspoint/a/object/*'])},")]
    public Task A_policy_never_grants_more(string statement) =>
        CheckAsync(Policy, $"{{'Statement':({statement}{Allow})}}");

    [Fact]
    public async Task A_policy_is_refused_if_a_denial_names_someone_who_may_exist()
    {
        const string Denial = "{'Effect':'Deny','Principal':{'AWS':'bob'},'Action':'s3:*','Resource':'@/*'}";
        await Assert.ThrowsAsync<S3Exception>(() => CheckAsync(Policy, $"{{'Statement':({Denial},{Allow})}}"));
    }

    [GeneratedRegex(@"\[[^\]]*\]")]
    private static partial Regex Foreign();

    [GeneratedRegex(@"[\[\]]")]
    private static partial Regex Bracket();

    private async Task CheckAsync(string name, string template)
    {
        S3ClientOptions options =
            new() { Endpoint = server.Address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };
        using S3Client s3 = new(options);
        using AdminClient admin = new(options);
        string bucket = await server.NewBucketAsync();
        BucketSettingClient client = new(s3, admin, bucket);
        await client.PutAsync(Versioning, EnabledVersioning, default);
        SettingAdapter adapter = new(bucket, client.PutAsync);

        await adapter.PutAsync(name, Expand(Bracket().Replace(template, "")), default);

        string? adapted = await client.FindAsync(name, default);
        await client.PutAsync(name, Expand(Foreign().Replace(template, "")), default);
        Assert.Equal(await client.FindAsync(name, default), adapted);
        Assert.NotEmpty(adapter.GetNotes(name));

        string Expand(string text) => text.Replace('\'', '"').Replace('(', '[').Replace(')', ']')
            .Replace("@", $"arn:aws:s3:::{bucket}", StringComparison.Ordinal);
    }
}
