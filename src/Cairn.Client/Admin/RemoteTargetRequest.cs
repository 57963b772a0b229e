namespace Cairn.Client.Admin;

/// <summary>A bucket of another S3 server, to which the rules of a bucket may send.</summary>
public sealed record RemoteTargetRequest
{
    /// <summary>Scheme, host, port and bucket: https://s3.example.com/photos.</summary>
    public required string Address { get; init; }

    public required string AccessKey { get; init; }

    public required string SecretKey { get; init; }

    /// <summary>Null: us-east-1.</summary>
    public string? Region { get; init; }

    /// <summary>0: no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>Requests go to BUCKET.HOST, and not to HOST/BUCKET. Some providers demand that.</summary>
    public bool IsVirtualHost { get; init; }

    /// <summary>Without the secret, which must not reach a log.</summary>
    public override string ToString() => $"{Address} as {AccessKey}";
}
