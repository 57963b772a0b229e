namespace Cairn.FunctionalTests.Damage;

/// <summary>A damaged secret either does no harm, or the node names its file. The operator then restores it.</summary>
internal static class SecretOracle
{
    public static async Task CheckAndRestoreAsync(Trial trial, StoredFile secret)
    {
        string path = Path.Combine(trial.Store.Folder.Root, secret.Path);
        await using (RunningNode? node = await trial.TryStartAsync())
        {
            if (node is not null && (await trial.ReadAsync(node, "With the damaged secret", _ => Outcome.Failed)).Count == 0)
            {
                return;
            }

            await Waiting.UntilAsync(async () =>
            {
                string? verdict = node is null ? null : await node.FindAilmentAsync();
                bool isNamed = trial.Transcript.Warnings.Append(verdict ?? "").Any(text => text.Contains(path, StringComparison.Ordinal));
                return isNamed ? null : $"Neither a warning nor the verdict names {secret.Name}. {verdict}";
            });
        }

        FolderImage.Write(trial.Store.Folder.Root, secret);
    }
}
