using System.Globalization;
using System.Text.RegularExpressions;

namespace Cairn.TestSupport.Replication;

/// <summary>What MinIO sent to a target: new and overwritten objects, parts, tags, delete markers, purges, locks.</summary>
public static partial class RecordedReplication
{
    /// <summary>When the recording had ended.</summary>
    private static readonly DateTimeOffset Recorded = new(2026, 12, 22, 15, 10, 0, TimeSpan.Zero);

    /// <summary>Reads all requests, with dates as if the recording ended now: locks last, and nothing is of the future.</summary>
    public static IReadOnlyList<ReplicatedRequest> Read(DateTimeOffset now)
    {
        using Stream stream = typeof(RecordedReplication).Assembly.GetManifestResourceStream("minio.http")!;
        using var reader = new StreamReader(stream);
        TimeSpan shift = TimeSpan.FromSeconds(Math.Floor((now - Recorded).TotalSeconds));
        string text = DatePattern().Replace(reader.ReadToEnd(), match => DateTimeOffset
            .Parse(match.Value + "Z", CultureInfo.InvariantCulture).Add(shift)
            .UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss", CultureInfo.InvariantCulture));
        return [.. text.Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Where(part => !part.StartsWith('#')).Select(Parse)];
    }

    /// <summary>The newest versions first. Parts of an upload, and changes of versions that exist, keep their order.</summary>
    public static IReadOnlyList<ReplicatedRequest> Reverse(IReadOnlyList<ReplicatedRequest> requests)
    {
        ReplicatedRequest[] uploads = [.. requests.Where(request => request.Target.StartsWith("/dst/big?", StringComparison.Ordinal))];
        ReplicatedRequest[] creating = [.. requests.Where(request => request.Changes && request.Creates).Except(uploads)];
        ReplicatedRequest[] others = [.. requests.Where(request => request.Changes && !request.Creates)];
        return [.. creating.Reverse(), .. uploads, .. others];
    }

    private static ReplicatedRequest Parse(string part)
    {
        string[] lines = part.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        string[] first = lines[0].Split(' ');
        var headers = new List<KeyValuePair<string, string>>();
        string? body = null;
        foreach (string line in lines.Skip(1))
        {
            if (line.StartsWith("| ", StringComparison.Ordinal))
            {
                body = line[2..];
                continue;
            }

            int colon = line.IndexOf(':', StringComparison.Ordinal);
            headers.Add(new(line[..colon], line[(colon + 1)..].Trim()));
        }

        return new ReplicatedRequest(first[0], first[1], int.Parse(first[2], CultureInfo.InvariantCulture), headers, body);
    }

    // To the second: what is finer stays as it was sent.
    [GeneratedRegex(@"2026-\d\d-\d\dT\d\d:\d\d:\d\d")]
    private static partial Regex DatePattern();
}
