using System.Net;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.Import;

namespace Cairn.Migration.Adaptation;

/// <summary>Writes settings that come from another server, without those parts that the target refuses.</summary>
/// <remarks>Invariant: a document that the target accepts is written exactly as it is.</remarks>
/// <param name="bucket">The target bucket.</param>
/// <param name="send">Writes one document, or removes the setting if the document is null.</param>
public sealed class SettingAdapter(string bucket, Func<string, string?, CancellationToken, Task> send)
{
    private readonly Dictionary<string, List<string>> _notes = [];

    /// <summary>Sends the policies that are never stored, if that differs from writing a document.</summary>
    internal Func<string, string?, CancellationToken, Task>? Probe { get; init; }

    /// <summary>Returns a sentence for each part that the target's copy of a setting lacks.</summary>
    public IEnumerable<string> GetNotes(string name) => (_notes.GetValueOrDefault(name) ?? []).Distinct();

    /// <exception cref="S3Exception">The target also refuses the rest of the document, or nothing remains.</exception>
    public async Task PutAsync(string name, string? document, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        while (true)
        {
            try
            {
                await send(name, document, cancellationToken);
                _notes[name] = notes;
                return;
            }
            catch (S3Exception refusal) when (document is not null && !refusal.IsTransient
                && refusal.Status is HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented)
            {
                // A document without foreign parts is returned unchanged, which ends the loop.
                string? smaller = refusal.Code == "KMS.NotFoundException"
                    ? ForeignElements.RemoveKeyName(document, notes)
                    : await ReduceAsync(name, document, notes, cancellationToken);
                if (smaller is null || smaller == document)
                {
                    throw;
                }

                document = smaller;
            }
        }
    }

    /// <summary>Whether the present document is what <see cref="PutAsync"/> could have made of another.</summary>
    internal async Task<bool> IsCopyAsync(
        string name, string document, string present, CancellationToken cancellationToken)
    {
        List<string> notes = [];
        string? copy = document;
        if (!SettingDocument.AreEquivalent(copy, present))
        {
            copy = await ReduceAsync(name, copy, notes, cancellationToken);
        }

        if (copy is not null && !SettingDocument.AreEquivalent(copy, present))
        {
            copy = ForeignElements.RemoveKeyName(copy, notes);
        }

        if (copy is null || !SettingDocument.AreEquivalent(copy, present))
        {
            return false;
        }

        _notes[name] = notes;
        return true;
    }

    private async Task<string?> ReduceAsync(
        string name, string document, List<string> notes, CancellationToken cancellationToken)
    {
        if (name != BucketSettingTable.Policy)
        {
            return ForeignElements.Remove(name, document, notes);
        }

        Func<string, Task> putPolicy = probe => (Probe ?? send)(name, probe, cancellationToken);
        return await new ForeignStatements(bucket, document, putPolicy, notes).RemoveAsync();
    }
}
