using System.Globalization;
using Cairn.Objects.Encryption;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Histories;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>What the clients of one run share: the store, the keys they fight over, and what is known so far.</summary>
internal sealed class StoreWorkload
{
    public const string Bucket = "bucket";

    public static bool IsListingMissing => false;

    private const string WriteKey = "x-amz-meta-write";
    private const string TagKey = "tag";

    private readonly Dictionary<VersionId, int> _writes = [];
    private readonly Dictionary<int, string> _keys = [];
    private readonly Dictionary<int, int> _contents = [];
    private int _lastWrite;

    public required World World { get; init; }

    public required StoreAccess Store { get; init; }

    public required bool IsVersioned { get; init; }

    /// <summary>Clients do not pause.</summary>
    public required bool IsHot { get; init; }

    public required IReadOnlyList<string> Keys { get; set; }

    /// <summary>Another store hands over versions with dates of its own.</summary>
    public bool HasOrigins { get; init; }

    /// <summary>Some versions have an access control list of their own.</summary>
    public bool HasAcls { get; init; }

    /// <summary>Some versions are encrypted with SSE-S3.</summary>
    public bool HasEncryption { get; init; }

    /// <summary>Nothing is wrong and no two clients share a key, so every request must be served.</summary>
    public bool MustServe
    {
        get => field || World.Excuses.IsCalm;
        init;
    }

    /// <summary>May hold up a client during an upload or a download, and between the parts of an upload.</summary>
    public Func<Task> StallAsync { get; init; } = static () => Task.CompletedTask;

    /// <summary>Body sizes in bytes, small (inline) and large (shard files).</summary>
    public required IReadOnlyList<int> Sizes { get; init; }

    /// <summary>Sizes of the parts of multipart uploads, in bytes.</summary>
    public required IReadOnlyList<int> PartSizes { get; init; }

    public required IReadOnlyList<int> PartCounts { get; init; }

    /// <summary>Data may be out of reach now: more drives fail than the data is sure to be spread over.</summary>
    public required Func<bool> IsLossExcused { get; init; }

    public required ObjectHistory History { get; init; }

    public Contents Contents { get; } = new();

    public OutcomeCounts Outcomes { get; } = new();

    /// <summary>Writes of unknown outcome in a versioned bucket; the final listing of versions decides them.</summary>
    public List<UndecidedWrite> Undecided { get; } = [];

    /// <summary>The ids of versions by the writes that made them, as far as they became known.</summary>
    public VersionOrder Order { get; } = new();

    /// <summary>What listings of versions showed.</summary>
    public List<VersionListing> Listings { get; } = [];

    /// <summary>By the write of the version: when somebody first began to remove it.</summary>
    public Dictionary<int, long> Removals { get; } = [];

    /// <summary>Versions whose ids clients were told, with the write that made them.</summary>
    public IReadOnlyDictionary<VersionId, int> Writes => _writes;

    /// <summary>A number for a write; its metadata carry it, so that it is recognised wherever it shows.</summary>
    public int NextWrite() => ++_lastWrite;

    public string? KeyOf(int write) => _keys.GetValueOrDefault(write);

    public void ReportUnavailable(string key, int content, Exception thrown, bool isExcused)
    {
        Outcomes.Count("get", "data unavailable");
        if (!Excuse.DataUnavailable.UseIf(isExcused))
        {
            throw World.Fail($"{key}: content {content} is unavailable although parity covers the faults.", thrown);
        }
    }

    public int ContentOfWrite(int write) => _contents[write];

    public void Know(string key, VersionId version, int write, int content)
    {
        _keys[write] = key;
        _contents[write] = content;
        Order.Know(write, version);
        if (!_writes.TryAdd(version, write))
        {
            throw World.Fail($"Version id {version} was given to two writes.");
        }
    }

    public static IReadOnlyList<KeyValuePair<string, string>> MetadataOf(int write) =>
        [new(WriteKey, write.ToString(CultureInfo.InvariantCulture))];

    public static IReadOnlyList<KeyValuePair<string, string>> TagsOf(int tags) =>
        tags == 0 ? [] : [new(TagKey, tags.ToString(CultureInfo.InvariantCulture))];

    /// <summary>The list that a write gives its version; null: none.</summary>
    public string? AclOf(int write) =>
        HasAcls && write % 4 == 0 ? write.ToString(CultureInfo.InvariantCulture) : null;

    /// <summary>Returns how a write encrypts its version, or null if it does not.</summary>
    public EncryptionRequest? EncryptionOf(int write) =>
        HasEncryption && write % 3 == 0 ? new EncryptionRequest(EncryptionKind.SseS3) : null;

    /// <summary>What a client sees in an answer.</summary>
    public ObjectState StateOf(ObjectDescription description)
    {
        int write = WriteOf(description);
        return description.Acl == AclOf(write)
            ? new(ContentOf(description), write, Find(description.Tags, TagKey))
            : throw World.Fail($"The store shows {description.Key} of write {write} with the list '{description.Acl}'.");
    }

    public static int WriteOf(ObjectDescription description) => Find(description.Metadata, WriteKey);

    public int ContentOf(ObjectDescription description)
    {
        if (description.IsDeleteMarker)
        {
            return 0;
        }

        Content content = Contents.Find(description.ETag)
            ?? throw World.Fail($"The store shows {description.Key} with ETag {description.ETag}, which nobody wrote.");
        return description.Size == content.Bytes.Length
            ? content.Id
            : throw World.Fail($"The store shows {description.Key} with {description.Size} bytes instead of {content.Bytes.Length}.");
    }

    private static int Find(IReadOnlyList<KeyValuePair<string, string>> pairs, string name)
    {
        foreach ((string key, string value) in pairs)
        {
            if (key == name)
            {
                return int.Parse(value, CultureInfo.InvariantCulture);
            }
        }

        return 0;
    }
}
