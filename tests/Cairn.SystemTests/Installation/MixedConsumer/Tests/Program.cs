using Cairn.SystemTests.Installation.MixedConsumer.Fixtures;

await using Cairn.Testing.CairnServer cairn = await Servers.StartAsync();
using var s3 = cairn.CreateS3Client();
await s3.PutBucketAsync("photos");
