using System.Diagnostics;
using Amazon.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

public sealed class InjectedFaultTests : InProcessTest
{
    [Fact]
    public async Task The_SDK_retries_after_SlowDown()
    {
        await StartAsync();
        S3Fault fault = S3Fault.SlowDown() with { Times = 1 };
        Running.InjectFault(fault);
        using IAmazonS3 retrying = Running.CreateS3Client();
        await PutAsync("key", new string('x', 1 << 20), retrying);
        Assert.Equal(
            [(503, "SlowDown", fault), (200, null, null)], Running.Requests.Select(one => (one.StatusCode, one.ErrorCode, one.Fault)));
    }

    [Fact]
    public async Task A_fault_affects_only_matching_requests_until_it_is_removed()
    {
        await StartAsync(options => options.Buckets.Add("other"));
        using (Running.InjectFault(S3Fault.Error(500, "InternalError") with { Operation = "PutObject", Bucket = Bucket, Key = "a" }))
        {
            Assert.Equal("InternalError", await CatchCodeAsync(() => PutAsync("a")));
            Assert.Equal("NoSuchKey", await CatchCodeAsync(() => ReadAsync("a")));
            Assert.Equal(200, (await Raw.PutAsync("/photos/b", "")).Status);
            Assert.Equal(200, (await Raw.PutAsync("/other/a", "")).Status);
        }

        Assert.Equal(200, (await Raw.PutAsync("/photos/a", "")).Status);
    }

    [Fact]
    public async Task Concurrent_requests_use_a_fault_exactly_as_often_as_it_says()
    {
        await StartAsync();
        Running.InjectFault(S3Fault.SlowDown() with { Times = 7 });
        RawResponse[] responses = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => Raw.GetAsync("/photos")));
        Assert.Equal(7, responses.Count(response => response.Status == 503));
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(10, 9)]
    [InlineData(10, 10)]
    [InlineData(3_000_000, 1_234_567)]
    public async Task A_cut_body_ends_after_exactly_the_given_bytes(int size, int limit)
    {
        await StartAsync();
        await PutAsync("key", new string('x', size));
        Running.InjectFault(S3Fault.CutBody(limit) with { Times = 1 });
        string link = await Sdk.GetPreSignedURLAsync(new() { BucketName = Bucket, Key = "key", Expires = DateTime.UtcNow.AddHours(1) });
        await using Stream body = await Browser.GetStreamAsync(link, Token);
        using MemoryStream received = new();

        Exception? failure = await Record.ExceptionAsync(() => body.CopyToAsync(received, Token));

        Assert.Equal(limit < size, failure is IOException);
        Assert.Equal(limit, received.Length);
        Assert.Equal(size, (await ReadAsync("key")).Length);
    }

    [Fact]
    public async Task A_disconnected_upload_stores_nothing()
    {
        await StartAsync();
        Running.InjectFault(S3Fault.Disconnect() with { Operation = "PutObject" });
        await Assert.ThrowsAnyAsync<Exception>(() => PutAsync("key"));
        Assert.Equal(0, Running.Requests[0].StatusCode);
        Assert.Equal("NoSuchKey", await CatchCodeAsync(() => ReadAsync("key")));
    }

    [Fact]
    public async Task A_delayed_request_succeeds_late()
    {
        await StartAsync();
        await PutAsync("key");
        Running.InjectFault(S3Fault.Delay(TimeSpan.FromMilliseconds(500)));
        long started = Stopwatch.GetTimestamp();
        Assert.Equal("text", await ReadAsync("key"));
        Assert.True(Stopwatch.GetElapsedTime(started) > TimeSpan.FromMilliseconds(450));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_reset_or_a_disposal_aborts_a_request_that_hangs(bool resets)
    {
        await StartAsync();
        Running.InjectFault(S3Fault.Delay(Timeout.InfiniteTimeSpan) with { Times = 1 });

        // When one of two requests has succeeded, the other one has taken the fault.
        Task[] requests = [Raw.GetAsync("/photos"), Raw.GetAsync("/photos")];
        await await Task.WhenAny(requests);
        await (resets ? Running.ResetAsync(Token) : Running.DisposeAsync().AsTask());
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(requests));
    }

    [Fact]
    public async Task A_fault_that_could_never_apply_is_refused()
    {
        await StartAsync();
        S3Fault misspelled = S3Fault.SlowDown() with { Operation = "PutObjekt" };
        Assert.Contains("'PutObject'", Assert.Throws<ArgumentException>(() => Running.InjectFault(misspelled)).Message);
        Assert.Throws<ArgumentException>(() => Running.InjectFault(S3Fault.SlowDown() with { Times = 0 }));
        Assert.Throws<ArgumentOutOfRangeException>(() => S3Fault.Error(200, "Fine"));
    }
}
