using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Fills a store in several rounds, and keeps a probe for everything that it has written.</summary>
/// <remarks>
/// Purpose: the node restarts between the rounds. Each round changes what earlier ones wrote, so that the rows of one record lie in
/// several files, and the keys of the rounds alternate, so that the ranges of the tables overlap.
/// </remarks>
internal sealed class StoreContents(string folder, Random random)
{
    private const int MinPartBytes = 5 << 20;

    /// <summary>The shards of these sizes lie in a row, in a pack and in a file, under both 1+0 and 2+2.</summary>
    private static readonly (string Name, int Bytes, int Count)[] Shapes =
        [("inline", 300, 30), ("packed", 6_000, 5), ("file", 200_000, 2)];

    private readonly Dictionary<string, StoredRecord> _records = [];
    private readonly HashSet<string> _shardFiles = [];
    private StoreClient _client = null!;

    public List<Probe> Probes { get; } = [];

    public IEnumerable<StoredRecord> Records => _records.Values;

    /// <summary>The bucket without versioning and locks.</summary>
    public StoredRecord Plain => GetRecord("plain");

    /// <param name="client">Is connected to the node of this round.</param>
    /// <param name="round">Counts from 1.</param>
    /// <param name="halfway">Is called when some of the round has been written.</param>
    public async Task WriteRoundAsync(StoreClient client, int round, Action? halfway = null)
    {
        _client = client;
        if (round == 1)
        {
            await CreateBucketsAsync();
        }

        foreach ((string shape, int bytes, int count) in Shapes)
        {
            for (int index = 0; index < count; index++)
            {
                await PutAsync(GetRecord($"{shape}{index:d2}.{round}", Plain), bytes);
            }
        }

        halfway?.Invoke();
        foreach ((string shape, int bytes, _) in Shapes)
        {
            await PutAsync(GetRecord($"{shape}-overwritten", Plain), bytes);
            await PutAsync(GetRecord($"{shape}-versioned", GetRecord("versioned")), bytes);
            await PutAsync(GetRecord($"{shape}-deleted{round}", Plain), bytes);
            await DeleteAsync(GetRecord($"{shape}-deleted{round - 1}", Plain));
        }

        await PutAsync(GetRecord($"hidden{round}", GetRecord("versioned")), Shapes[0].Bytes);
        await DeleteAsync(GetRecord($"hidden{round}", GetRecord("versioned")));
        await PutAsync(GetRecord($"encrypted{round}", Plain), Shapes[1].Bytes, [new("x-amz-server-side-encryption", "AES256")]);
        await WriteLocksAsync(round);
        await WriteIdentitiesAsync(round);
        await PutSettingAsync(
            GetRecord("settings"), "tagging", $"<Tagging><TagSet><Tag><Key>round</Key><Value>{round}</Value></Tag></TagSet></Tagging>");
        if (round == 2)
        {
            await PutMultipartAsync(GetRecord("multipart", Plain));
        }
    }

    /// <summary>Learns the data IDs of packed shards, because the rows that locate them do not name their objects.</summary>
    public void ReadPacks(FolderImage image)
    {
        foreach (StoredFile pack in image.Files.Where(file => file.Kind.Role == FileRole.Pack))
        {
            foreach (byte[] entry in PackEntries.Find(pack.Content).Select(range => pack.Content[range]))
            {
                Records.FirstOrDefault(record => record.IsIn(entry))?.AddDataId(PackEntries.GetKey(entry));
            }
        }
    }

    private StoredRecord GetRecord(string label, StoredRecord? owner = null)
    {
        if (!_records.TryGetValue(label, out StoredRecord? record))
        {
            record = new StoredRecord($"{label}-{random.GetHexString(StoredRecord.RandomDigits, lowercase: true)}", owner);
            _records.Add(label, record);
        }

        return record;
    }

    private async Task CreateBucketsAsync()
    {
        StoredRecord settings = GetRecord("settings");
        StoredRecord locked = GetRecord("locked");
        foreach (StoredRecord bucket in (StoredRecord[])[Plain, settings, GetRecord("versioned")])
        {
            await _client.S3.CreateBucketAsync(bucket.Name, default);
        }

        await SendAsync(new S3Request(HttpMethod.Put, locked.Name).WithHeaders([new("x-amz-bucket-object-lock-enabled", "true")]));
        await PutSettingAsync(
            GetRecord("versioned"), "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        await PutSettingAsync(locked, "object-lock", """
            <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
            <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>30</Days></DefaultRetention></Rule></ObjectLockConfiguration>
            """);
        await PutSettingAsync(settings, "lifecycle", $"""
            <LifecycleConfiguration><Rule><ID>{settings.Name}</ID><Status>Enabled</Status><Filter><Prefix>old/</Prefix></Filter>
            <Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>
            """);
        await PutSettingAsync(settings, "policy", $$"""
            {"Version":"2012-10-17","Statement":[
            {"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{settings.Name}}/*"}]}
            """);
    }

    private async Task PutSettingAsync(StoredRecord bucket, string setting, string document)
    {
        await _client.S3.PutBucketSettingAsync(bucket.Name, setting, Encoding.UTF8.GetBytes(document), default);
        Add(new Probe(setting, bucket, client => client.ReadAsync(new S3Request(HttpMethod.Get, bucket.Name).With(setting, ""))));
        await RecordAsync(bucket);
    }

    private async Task WriteLocksAsync(int round)
    {
        await PutAsync(GetRecord($"locked{round}", GetRecord("locked")), Shapes[round % Shapes.Length].Bytes);
        StoredRecord held = GetRecord("locked1");
        string status = round == 1 ? "OFF" : "ON";
        byte[] hold = Encoding.UTF8.GetBytes($"<LegalHold><Status>{status}</Status></LegalHold>");
        await SendAsync(new S3Request(HttpMethod.Put, held.Owner!.Name, held.Name) { Body = hold }.With("legal-hold", ""));
        await RecordAsync(held);
    }

    private async Task WriteIdentitiesAsync(int round)
    {
        StoredRecord policy = GetRecord($"policy{round}");
        policy.AddIdentitiesDocument();
        byte[] document = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:ListAllMyBuckets","Resource":"*"}]}
            """u8.ToArray();
        await _client.Admin.PutPolicyAsync(policy.Name, document, default);
        Add(new Probe("document", policy, client => StoreClient.CatchAsync(
            async () => Reply.Of((await client.Admin.GetPolicyAsync(policy.Name, default)).Document?.GetRawText()))));
        await RecordAsync(policy);
        foreach (StoredRecord user in (StoredRecord[])[GetRecord($"user{round}"), GetRecord($"guest{round}")])
        {
            user.AddIdentitiesDocument();
            KeyReceipt key = await _client.Admin.AddUserAsync(new UserRequest { Name = user.Name, Policies = [policy.Name] }, default);
            Add(new Probe("sign-in", user, client => client.SignInAsync(key.AccessKey!, key.SecretKey!)));
            Assert.Equal(200, (await RecordAsync(user)).Status);
        }

        if (round > 1)
        {
            StoredRecord guest = GetRecord($"guest{round - 1}");
            await _client.Admin.RemoveUserAsync(guest.Name, default);
            Assert.Equal(404, (await RecordAsync(guest)).Status);
        }
    }

    private async Task PutAsync(StoredRecord key, int minBytes, KeyValuePair<string, string>[]? headers = null)
    {
        byte[] content = Draw(minBytes + random.Next(minBytes));
        S3Request request = new S3Request(HttpMethod.Put, key.Owner!.Name, key.Name) { Body = content }
            .WithHeaders([new("x-amz-meta-size", content.Length.ToString(CultureInfo.InvariantCulture)), .. headers ?? []]);
        AddProbes(key, await SendAsync(request), isReadable: true);
        Reply stored = await RecordAsync(key);
        Assert.True(content.AsSpan().SequenceEqual(stored.Body), key.Name);
    }

    private async Task PutMultipartAsync(StoredRecord key)
    {
        byte[] content = Draw(MinPartBytes + Shapes[2].Bytes);
        S3Upload upload = await _client.S3.CreateUploadAsync(key.Owner!.Name, key.Name, default);
        string first = await _client.S3.UploadPartAsync(upload, 1, content.AsMemory(0, MinPartBytes), default);
        string second = await _client.S3.UploadPartAsync(upload, 2, content.AsMemory(MinPartBytes), default);
        await _client.S3.CompleteUploadAsync(upload, [first, second], default);
        AddProbes(key, versionId: null, isReadable: true);
        Reply stored = await RecordAsync(key);
        Assert.True(content.AsSpan().SequenceEqual(stored.Body), key.Name);
    }

    private async Task DeleteAsync(StoredRecord key)
    {
        AddProbes(key, await SendAsync(new S3Request(HttpMethod.Delete, key.Owner!.Name, key.Name)), isReadable: false);
        Assert.Equal(404, (await RecordAsync(key)).Status);
    }

    private void AddProbes(StoredRecord key, string? versionId, bool isReadable)
    {
        string bucket = key.Owner!.Name;
        string listed = versionId ?? "null";
        Add(new Probe("GET", key, client => client.ReadAsync(new S3Request(HttpMethod.Get, bucket, key.Name))));
        Add(new Probe($"listing of {listed}", key, client => client.FindListedAsync(bucket, key.Name, listed)) { IsListing = true });
        if (versionId is not null && isReadable)
        {
            Add(new Probe(
                $"GET of {versionId}",
                key,
                client => client.ReadAsync(new S3Request(HttpMethod.Get, bucket, key.Name).With("versionId", versionId))));
        }
    }

    private void Add(Probe probe)
    {
        if (!Probes.Exists(known => known.Record == probe.Record && known.Name == probe.Name))
        {
            Probes.Add(probe);
        }
    }

    /// <summary>Notes the state of a record after a write, and returns the response to its first probe.</summary>
    private async Task<Reply> RecordAsync(StoredRecord record)
    {
        _client.ForgetListings();
        List<Probe> probes = Probes.FindAll(probe => probe.Record == record);
        foreach (Probe probe in probes)
        {
            Reply reply = await probe.ReadAsync(_client);
            Assert.False(reply.IsError, $"{record.Name}, {probe.Name}: {reply}");
            probe.History.Add(reply);
        }

        IEnumerable<string> shards = Directory.GetDirectories(folder, "drive*")
            .SelectMany(drive => Directory.GetDirectories(drive, "shards"))
            .SelectMany(path => Directory.GetFiles(path, "*", SearchOption.AllDirectories));
        foreach (string name in shards.Select(path => Path.GetFileName(path)).Where(_shardFiles.Add))
        {
            record.AddDataId(Convert.FromHexString(name));
        }

        return probes[0].Expected;
    }

    /// <summary>Sends a write, and returns the ID of the version that it has created, if any.</summary>
    private async Task<string?> SendAsync(S3Request request)
    {
        if (!request.Body.IsEmpty)
        {
            request.Headers.Add(new("content-md5", Convert.ToBase64String(MD5.HashData(request.Body.Span))));
        }

        using HttpResponseMessage response = await _client.S3.SendRequestAsync(request, default);
        return response.Headers.TryGetValues("x-amz-version-id", out IEnumerable<string>? ids) ? ids.Single() : null;
    }

    private byte[] Draw(int sizeBytes)
    {
        byte[] content = new byte[sizeBytes];
        random.NextBytes(content);
        return content;
    }
}
