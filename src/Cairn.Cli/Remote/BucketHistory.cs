using System.Globalization;
using Cairn.Client.Copying;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>What a server says about the past of a bucket, and about its own clock.</summary>
/// <param name="Gaps">The periods that the bucket may have lost. Only Cairn reports them.</param>
/// <param name="ClockOffset">How far the server's clock is ahead of this machine's. It is zero if that cannot be measured.</param>
internal sealed record BucketHistory(HistoryGap[] Gaps, TimeSpan ClockOffset)
{
    /// <summary>The header Date has whole seconds, and servers renew it only once a second.</summary>
    private static readonly TimeSpan DateTolerance = TimeSpan.FromSeconds(3);

    /// <summary>Asks with a listing, which is the only request for a bucket that the access key of a mirror is sure to have.</summary>
    public static async Task<BucketHistory> ReadAsync(S3Location location, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Get, location.Bucket)
            .With("list-type", "2").With("encoding-type", "url").With("prefix", location.Prefix).With("max-keys", "1")
            .WithHeaders([new(CopyHeaders.ForCopy, "true")]);
        DateTimeOffset sent = DateTimeOffset.UtcNow;
        using HttpResponseMessage response = await location.Client.SendRequestAsync(request, cancellationToken);
        DateTimeOffset received = DateTimeOffset.UtcNow;
        DateTimeOffset date = response.Headers.Date ?? received;
        bool isOff = date < sent - DateTolerance || date > received + DateTolerance;
        HistoryGap[] gaps =
        [
            .. Split("x-cairn-bucket-created").Select(time => new HistoryGap(null, Parse(time))),
            .. Split("x-cairn-lost-periods").Select(period => period.Split('/'))
                .Select(times => new HistoryGap(Parse(times[0]), Parse(times[^1]))),
        ];
        return new BucketHistory(gaps, isOff ? date - received : TimeSpan.Zero);

        string[] Split(string header) => response.Headers.NonValidated.TryGetValues(header, out var values)
            ? values.ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries)
            : [];
    }

    private static DateTimeOffset Parse(string milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(milliseconds, CultureInfo.InvariantCulture));
}
