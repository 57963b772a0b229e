using Cairn.Objects;
using Cairn.Objects.Documents;
using Cairn.TestSupport.Histories;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Clusters;

/// <summary>A client that creates, changes, reads, lists and deletes documents, and records what it was told.</summary>
/// <remarks>What was found in a node's memory is checked, too: it may be two seconds old, but never older than what was answered.</remarks>
internal sealed class DocumentClient(DocumentWorkload workload, string name, StoreAccess access)
{
    private readonly World _world = workload.World;
    private readonly ObjectHistory _history = workload.History;
    private readonly SimRandom _random = SimRandom.Named(workload.World.Seed, "documents of " + name);

    public async Task RunAsync(int operations)
    {
        for (int i = 0; i < operations; i++)
        {
            await _world.DelayAsync(TimeSpan.FromMilliseconds(_random.Next(_random.Pick([1, 20, 1_500]))));
            string document = _random.Pick(DocumentWorkload.Names);
            try
            {
                await RunOneAsync(document);
            }
            catch (ProcessKilledException)
            {
                // Whether it took effect stays unknown in the history.
                workload.Outcomes.Count("document", "killed");
                Excuse.RequestInterrupted.Use();
            }
        }
    }

    /// <summary>Changes and reads each document, and makes one more request of any kind for it.</summary>
    public async Task RunCalmAsync()
    {
        foreach (string document in DocumentWorkload.Names)
        {
            await UpdateAsync(document);
            await ReadAsync(document);
            await RunOneAsync(document);
        }
    }

    /// <summary>Reads all documents when nothing is wrong any more: each must be served.</summary>
    public async Task AuditAsync()
    {
        foreach (string document in DocumentWorkload.Names)
        {
            if (await ReadAsync(document) is not (ObjectError.None or ObjectError.NoSuchDocument) and var error)
            {
                throw _world.Fail($"Document {document} cannot be read in quiescence: {error}.");
            }
        }
    }

    public async Task<DocumentResult> CreateAsync(string document)
    {
        int content = workload.NextContent();
        return await ChangeAsync(
            document,
            "create " + content,
            ObjectStep.WriteIfAbsent(DocumentWorkload.StateOf(content)),
            documents => documents.CreateAsync(document, DocumentWorkload.Encode(content), default));
    }

    private Task RunOneAsync(string document) => _random.PickWeighted([4, 5, 3, 2, 1, 4, 6, 2]) switch
    {
        0 => CreateAsync(document),
        1 => ReplaceAsync(document),
        2 => UpdateAsync(document),
        3 => DeleteSeenAsync(document),
        4 => DeleteAsync(document),
        5 => ReadAsync(document),
        6 => FindAsync(document),
        _ => ListAsync(),
    };

    private void CountFailure(string what, ObjectError error)
    {
        if (!Excuse.DocumentRequestFails.UseIf(!_world.Excuses.IsCalm))
        {
            throw _world.Fail($"The document request '{what}' fails with {error} although there is no fault.");
        }
    }

    private async Task ReplaceAsync(string document)
    {
        if (await SeeAsync(document) is { } seen)
        {
            int content = workload.NextContent();
            int old = DocumentWorkload.ContentOf(seen);
            await ChangeAsync(
                document,
                $"replace {old} by {content}",
                ObjectStep.WriteIfContent(old, DocumentWorkload.StateOf(content)),
                documents => documents.ReplaceAsync(seen, DocumentWorkload.Encode(content), default));
        }
    }

    private async Task DeleteSeenAsync(string document)
    {
        if (await SeeAsync(document) is { } seen)
        {
            int old = DocumentWorkload.ContentOf(seen);
            await ChangeAsync(
                document,
                $"delete {old}",
                ObjectStep.WriteIfContent(old, ObjectState.Absent),
                documents => documents.DeleteAsync(seen, default));
        }
    }

    private Task<DocumentResult> DeleteAsync(string document) => ChangeAsync(
        document, "delete", ObjectStep.Write(ObjectState.Absent), documents => documents.DeleteAsync(document, default));

    private async Task UpdateAsync(string document)
    {
        int content = workload.NextContent();
        int seen = 0;
        ObjectStep written = ObjectStep.Write(DocumentWorkload.StateOf(content));
        await ChangeAsync(
            document,
            $"update to {content}",
            written,
            documents => documents.UpdateAsync(
                document,
                present =>
                {
                    seen = DocumentWorkload.ContentOf(present);
                    return DocumentWorkload.Encode(content);
                },
                default),
            () => ObjectStep.WriteIfContent(seen, DocumentWorkload.StateOf(content)));
    }

    private async Task<DocumentResult> ChangeAsync(
        string document,
        string what,
        ObjectStep step,
        Func<DocumentCatalog, ValueTask<DocumentResult>> change,
        Func<ObjectStep>? learned = null)
    {
        PendingOperation operation = _history.Begin(document, $"{name}: {what}", step);
        DocumentResult result = await access.CallAsync(store => change(store.Documents));
        workload.Outcomes.Count("document " + what.Split(' ')[0], result.Error.ToString());
        switch (result.Error)
        {
            case ObjectError.None:
                operation.Succeed(learned?.Invoke() ?? step, "done");
                break;
            case ObjectError.PreconditionFailed:
                int present = DocumentWorkload.ContentOf(result.Document);
                operation.Succeed(ObjectStep.ObserveContent(present), $"refused, there is {present}");
                break;
            case ObjectError.NoSuchDocument:
                operation.Succeed(ObjectStep.ObserveContent(0), "there is none");
                break;
            case ObjectError.OutcomeUnknown:
                CountFailure(what, result.Error);
                operation.LeaveUnknown();
                break;
            case ObjectError.Conflict or ObjectError.ReadQuorumLost or ObjectError.WriteQuorumLost or ObjectError.StorageFull
                or ObjectError.NodesOutdated:
                CountFailure(what, result.Error);
                operation.Fail();
                break;
            default:
                throw _world.Fail($"{what} answers {result.Error}, which makes no sense.");
        }

        if (operation.IsAnswered)
        {
            workload.Acknowledge(document);
        }

        return result;
    }

    // From memory, too: a change that rests on what is outdated must be refused.
    private async Task<Document?> SeeAsync(string document)
    {
        DocumentResult result = await access.CallAsync(store => _random.Chance(0.5)
            ? store.Documents.FindAsync(document, default)
            : store.Documents.ReadAsync(document, default));
        if (result.Error is not (ObjectError.None or ObjectError.NoSuchDocument))
        {
            CountFailure("read", result.Error);
        }

        return result.Document;
    }

    private async Task<ObjectError> ReadAsync(string document)
    {
        PendingOperation operation = _history.Begin(document, $"{name}: read", ObjectStep.ObserveContent(-1));
        DocumentResult result = await access.CallAsync(store => store.Documents.ReadAsync(document, default));
        workload.Outcomes.Count("document read", result.Error.ToString());
        if (result.Error is ObjectError.None or ObjectError.NoSuchDocument)
        {
            int content = DocumentWorkload.ContentOf(result.Document);
            operation.Succeed(ObjectStep.ObserveContent(content), $"there is {content}");
        }
        else
        {
            CountFailure("read", result.Error);
            operation.Fail();
        }

        return result.Error;
    }

    private async Task FindAsync(string document)
    {
        long start = workload.MemoryOf(document);
        DocumentResult result = await access.CallAsync(store => store.Documents.FindAsync(document, default));
        workload.Outcomes.Count("document find", result.Error.ToString());
        if (result.Error is ObjectError.None or ObjectError.NoSuchDocument)
        {
            int content = DocumentWorkload.ContentOf(result.Document);
            _history.Saw(document, $"{name}: finds {content}", ObjectStep.ObserveContent(content), start, _history.Tick());
        }
        else
        {
            CountFailure("find", result.Error);
        }
    }

    private async Task ListAsync()
    {
        string? after = "";
        int limit = _random.Between(1, 4);
        while (after is not null)
        {
            long start = _history.Tick();
            string from = after;
            ObjectResult<DocumentPage> page = await access.CallAsync(store => store.Documents.ListAsync("", from, limit, default));
            workload.Outcomes.Count("document list", page.Error.ToString());
            if (!page.IsOk)
            {
                CountFailure("list", page.Error);
                return;
            }

            long end = _history.Tick();
            after = page.Value.Next;
            foreach (string covered in DocumentWorkload.Names.Where(document =>
                string.CompareOrdinal(document, from) > 0 && (after is null || string.CompareOrdinal(document, after) <= 0)))
            {
                _history.Listed(
                    covered,
                    DocumentWorkload.ContentOf(page.Value.Documents.FirstOrDefault(document => document.Name == covered)),
                    start,
                    end);
            }
        }
    }
}
