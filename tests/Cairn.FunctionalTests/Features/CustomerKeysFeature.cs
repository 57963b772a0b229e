using System.Security.Cryptography;
using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Encrypts objects with SSE-C. Only the whole-store backup can copy them, and every other tool must say so.</summary>
internal sealed class CustomerKeysFeature : Feature
{
    public static readonly KeyValuePair<string, string>[] Headers =
    [
        new("x-amz-server-side-encryption-customer-algorithm", "AES256"),
        new("x-amz-server-side-encryption-customer-key", Convert.ToBase64String(new byte[32])),
        new("x-amz-server-side-encryption-customer-key-md5", Convert.ToBase64String(MD5.HashData(new byte[32]))),
    ];

    public override string[] Covers => ["s3 PutObject"];

    public override int StepCount => 1;

    public override bool TryShape(ClientWrite write) => write.TryEncrypt(SeenVersion.CustomerKey, Headers);

    public override Task<bool> StepAsync() => new ClientWrite(Run, Run.PickStore()).SendAsync(this);
}
