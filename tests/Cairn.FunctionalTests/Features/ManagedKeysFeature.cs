using Cairn.FunctionalTests.Features.Model;

namespace Cairn.FunctionalTests.Features;

/// <summary>Encrypts objects with SSE-S3.</summary>
internal sealed class ManagedKeysFeature : Feature
{
    public override string[] Covers => ["job master-keys", "job survey-keys"];

    public static bool TryEncrypt(ClientWrite write) =>
        write.TryEncrypt("AES256", KeyValuePair.Create("x-amz-server-side-encryption", "AES256"));

    public override bool TryShape(ClientWrite write) => TryEncrypt(write);

    public override Task<bool> StepAsync() => new ClientWrite(Run, Run.PickStore()).SendAsync(this);
}
