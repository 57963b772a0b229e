using System.Diagnostics;
using System.Globalization;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Four processes delete what a rule says while two of them are killed: exactly that goes.</summary>
/// <remarks>CAIRN_LIFECYCLE_VERSIONS sets how many versions there are; the longer the pass, the more the kills fall into it.</remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class LifecycleTests
{
    private const string Bucket = "archive";
    private const int DefaultVersions = 8_000;
    private const int VersionsOfKey = 2;
    private const int Writers = 64;
    private static readonly TimeSpan Day = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    [Fact]
    public async Task Replaced_versions_go_exactly_by_the_rule_while_two_nodes_are_killed_and_started_again()
    {
        int versions = int.TryParse(
            Environment.GetEnvironmentVariable("CAIRN_LIFECYCLE_VERSIONS"), CultureInfo.InvariantCulture, out int wanted)
            ? wanted
            : DefaultVersions;
        await using ProcessCluster cluster = ProcessCluster.Prepare(4, 1, _ => new Dictionary<string, string>
        {
            ["CAIRN_LIFECYCLE_DAY_SECONDS"] = Day.TotalSeconds.ToString(CultureInfo.InvariantCulture),
        });
        await cluster.StartAsync();
        AmazonS3Client[] clients = [.. cluster.Endpoints.Select(endpoint => S3Clients.Create(endpoint, retries: 5))];
        try
        {
            int keys = versions / VersionsOfKey;
            var clock = Stopwatch.StartNew();
            await FillAsync(clients, keys);
            Report($"{versions} versions written", clock);

            // All that was replaced is to be more than a day old.
            await Task.Delay(2 * Day);
            await SetRuleAsync(clients[0]);
            clock.Restart();
            await AwaitPassAsync(clients[0], keys);
            Report("The first version has gone", clock);
            foreach (ProcessNode victim in cluster.Nodes.Skip(1).Take(2))
            {
                await victim.KillAsync();
                await Task.Delay(TimeSpan.FromSeconds(5));
                await victim.StartAsync();
                Report("A node was killed and is back", clock);
            }

            while (await CountAsync(clients[0], "old/") > keys / 2)
            {
                Assert.True(clock.Elapsed < Patience, "The pass does not end.");
                // Looking costs the nodes something too: the more there is to list, the less often.
                await Task.Delay(TimeSpan.FromMicroseconds(100 * keys));
            }

            Report("Everything has gone that was to go", clock);
            await Task.Delay(2 * Day);
            await AssertExactAsync(clients[0], keys);
        }
        catch (Exception)
        {
            foreach (ProcessNode node in cluster.Nodes)
            {
                node.KeepLog("lifecycle");
            }

            throw;
        }
        finally
        {
            Array.ForEach(clients, client => client.Dispose());
        }
    }

    private static async Task FillAsync(AmazonS3Client[] clients, int keys)
    {
        await clients[0].PutBucketAsync(Bucket);
        await clients[0].PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = Bucket,
            VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
        });
        int last = -1;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            for (int key = Interlocked.Increment(ref last); key < keys; key = Interlocked.Increment(ref last))
            {
                for (int version = 0; version < VersionsOfKey; version++)
                {
                    await clients[writer % clients.Length].PutObjectAsync(new PutObjectRequest
                    {
                        BucketName = Bucket,
                        Key = KeyOf(key),
                        ContentBody = version.ToString(CultureInfo.InvariantCulture),
                    });
                }
            }
        }));
    }

    private static string KeyOf(int number) =>
        string.Create(CultureInfo.InvariantCulture, $"{(number % 2 == 0 ? "old" : "kept")}/{number:d7}");

    private static Task<PutLifecycleConfigurationResponse> SetRuleAsync(AmazonS3Client client) =>
        client.PutLifecycleConfigurationAsync(new PutLifecycleConfigurationRequest
        {
            BucketName = Bucket,
            Configuration = new LifecycleConfiguration
            {
                Rules =
                [
                    new LifecycleRule
                    {
                        Id = "replaced",
                        Status = LifecycleRuleStatus.Enabled,
                        Filter = new LifecycleFilter { LifecycleFilterPredicate = new LifecyclePrefixPredicate { Prefix = "old/" } },
                        NoncurrentVersionExpiration = new LifecycleRuleNoncurrentVersionExpiration { NoncurrentDays = 1 },
                    },
                ],
            },
        });

    private static async Task AwaitPassAsync(AmazonS3Client client, int keys)
    {
        var clock = Stopwatch.StartNew();
        string first = KeyOf(0);
        while ((await client.ListVersionsAsync(new ListVersionsRequest { BucketName = Bucket, Prefix = first })).Versions.Count > 1)
        {
            Assert.True(clock.Elapsed < 6 * Day + TimeSpan.FromMinutes(1), $"No pass began over {keys} keys.");
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }
    }

    private static async Task<int> CountAsync(AmazonS3Client client, string prefix)
    {
        int count = 0;
        await foreach (S3ObjectVersion _ in ListAsync(client, prefix))
        {
            count++;
        }

        return count;
    }

    private static async Task AssertExactAsync(AmazonS3Client client, int keys)
    {
        int[] versions = new int[keys];
        int[] current = new int[keys];
        await foreach (S3ObjectVersion version in ListAsync(client, ""))
        {
            int key = int.Parse(version.Key.AsSpan(version.Key.IndexOf('/', StringComparison.Ordinal) + 1), CultureInfo.InvariantCulture);
            versions[key]++;
            current[key] += version.IsLatest == true ? 1 : 0;
        }

        Assert.All(current, count => Assert.Equal(1, count));

        // A put whose answer was in doubt is repeated, and may make one version more.
        Assert.DoesNotContain(versions.Index(), key => key.Index % 2 == 0 ? key.Item != 1 : key.Item < VersionsOfKey);
    }

    private static async IAsyncEnumerable<S3ObjectVersion> ListAsync(AmazonS3Client client, string prefix)
    {
        ListVersionsRequest request = new() { BucketName = Bucket, Prefix = prefix };
        ListVersionsResponse page;
        do
        {
            page = await client.ListVersionsAsync(request);
            foreach (S3ObjectVersion version in page.Versions ?? [])
            {
                yield return version;
            }

            request.KeyMarker = page.NextKeyMarker;
            request.VersionIdMarker = page.NextVersionIdMarker;
        }
        while (page.IsTruncated == true);
    }

    private static void Report(string what, Stopwatch clock) => TestContext.Current.TestOutputHelper?.WriteLine(
        string.Create(CultureInfo.InvariantCulture, $"{what} after {clock.Elapsed.TotalSeconds:F1} s"));
}
