using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Encrypts objects with SSE-KMS, under a master key that is not the default.</summary>
internal sealed class NamedKeysFeature : Feature
{
    public override string[] Covers => ["job master-keys"];

    public override bool TryShape(ClientWrite write) => write.TryEncrypt(
        "aws:kms",
        new("x-amz-server-side-encryption", "aws:kms"),
        new("x-amz-server-side-encryption-aws-kms-key-id", MasterKeyList.Named));

    public override Task<bool> StepAsync() => new ClientWrite(Run, Run.PickStore()).SendAsync(this);
}
