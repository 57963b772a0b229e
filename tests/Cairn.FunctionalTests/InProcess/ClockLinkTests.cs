using System.Diagnostics;
using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Links and forms on a test's clock. The tests of the package cover SDK 3 and Minio's client.</summary>
[Trait("suite", "slow")]
public sealed class ClockLinkTests : InProcessTest
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Month = TimeSpan.FromDays(31);

    // The SDK refuses to sign an end that lies in the real past, so a plain client cannot use a clock that starts in 2000.
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_jump_separates_the_signatures_before_it_from_those_after_it(bool startsToday, bool usesRealTime)
    {
        FakeTimeProvider clock = startsToday ? new(DateTimeOffset.UtcNow) : new();
        TimeProvider source = usesRealTime ? TimeProvider.System : clock;
        using IAmazonS3 own = await StartWithPlainClientAsync(clock, pauses: 1);
        Signed before = Sign(own, source);
        clock.Advance(2 * Hour);
        Signed after = Sign(own, source);
        await AssertAsync(before, works: false);
        clock.Advance(0.9 * Hour);
        await AssertAsync(after, works: true);
        clock.Advance(0.2 * Hour);
        await AssertAsync(after, works: false);
    }

    [Fact]
    public async Task A_jump_as_long_as_the_lifetime_does_not_shorten_a_later_link()
    {
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow);
        using IAmazonS3 own = await StartWithPlainClientAsync(clock, pauses: 1);
        clock.Advance(Hour);
        await AssertLastsAnHourAsync(Sign(own, TimeProvider.System), clock.Advance);
    }

    [Fact]
    public async Task Many_jumps_take_few_pauses_and_a_link_works_after_them()
    {
        FakeTimeProvider clock = new();
        using IAmazonS3 own = await StartWithPlainClientAsync(clock, pauses: 1);
        Stopwatch watch = Stopwatch.StartNew();
        for (int jump = 0; jump < 1000; jump++)
        {
            clock.Advance(Hour);
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1));
        }

        await AssertLastsAnHourAsync(Sign(own, TimeProvider.System), clock.Advance);
    }

    [Fact]
    public async Task A_clock_without_its_own_timers_gives_links_that_work_and_expire()
    {
        ShiftedClock clock = new();
        using IAmazonS3 own = await StartWithPlainClientAsync(clock, pauses: 3);
        clock.Shift = Month;
        await AssertLastsAnHourAsync(Sign(own, TimeProvider.System), jump => clock.Shift += jump);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_client_of_the_package_needs_no_pause(bool usesRealTime)
    {
        FakeTimeProvider clock = new(DateTimeOffset.UtcNow);
        TimeProvider source = usesRealTime ? TimeProvider.System : clock;
        (await StartWithPlainClientAsync(clock, pauses: 0)).Dispose();
        Signed before = Sign(Sdk, source);
        clock.Advance(Month);
        await AssertAsync(before, works: false);
        await AssertLastsAnHourAsync(Sign(Sdk, source), clock.Advance);
    }

    [Fact]
    public async Task A_policy_sees_the_age_of_a_signature_on_the_clock()
    {
        FakeTimeProvider clock = new();
        using IAmazonS3 own = await StartWithPlainClientAsync(clock, pauses: 1);
        const string Policy = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:*",
              "Resource": "arn:aws:s3:::photos/*", "Condition": {"NumericGreaterThan": {"s3:signatureAge": "600000"}}}]}
            """;
        await Sdk.PutBucketPolicyAsync(Bucket, Policy, Token);
        Signed before = Sign(own, TimeProvider.System);
        clock.Advance(Hour / 2);
        await AssertAsync(before, works: false);
        await AssertAsync(Sign(own, TimeProvider.System), works: true);
    }

    private static Signed Sign(IAmazonS3 client, TimeProvider source)
    {
        DateTime end = source.GetUtcNow().UtcDateTime + Hour;
        return new Signed(
            client.GetPreSignedURL(new() { BucketName = Bucket, Key = "key", Expires = end, Protocol = Protocol.HTTP }),
            client.CreatePresignedPost(new() { BucketName = Bucket, Key = "key", Expires = end }));
    }

    private static async Task AssertLastsAnHourAsync(Signed signed, Action<TimeSpan> advance)
    {
        await AssertAsync(signed, works: true);
        advance(0.9 * Hour);
        await AssertAsync(signed, works: true);
        advance(0.2 * Hour);
        await AssertAsync(signed, works: false);
    }

    private static async Task AssertAsync(Signed signed, bool works)
    {
        Assert.Equal(works ? HttpStatusCode.OK : HttpStatusCode.Forbidden, await VisitAsync(signed.Link));
        using MultipartFormDataContent body = [];
        foreach ((string name, string value) in signed.Form.Fields)
        {
            body.Add(new StringContent(value), name);
        }

        body.Add(new StringContent("text"), "file", "key");
        using HttpResponseMessage response = await Browser.PostAsync(signed.Form.Url, body, Token);
        Assert.Equal(works ? HttpStatusCode.NoContent : HttpStatusCode.Forbidden, response.StatusCode);
    }

    private async Task<IAmazonS3> StartWithPlainClientAsync(TimeProvider clock, int pauses)
    {
        await StartAsync(options =>
        {
            options.TimeProvider = clock;
            options.MaxClockPauses = pauses;
        });
        await PutAsync("key");
        AmazonS3Config config = new() { ServiceURL = Running.Endpoint.ToString() };
        return new AmazonS3Client(Running.AccessKey, Running.SecretKey, config);
    }

    private sealed record Signed(string Link, CreatePresignedPostResponse Form);

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
