using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Lists registers in key order, and resolves each one as a read would.</summary>
/// <remarks>
/// A listing shows every write that finished before it began. A chosen value is on a write quorum of its partition's
/// drives. The merge includes a read quorum of each partition, and asks the drives only after the listing has begun.
/// A listed value is as certain as one that was read. Either a drive has committed the value and no responding drive
/// holds a higher one, or the lister reads the register.
/// See: docs/design/consistency.md.
/// </remarks>
internal sealed class RegisterLister(StoreEngine engine, RegisterReader reader)
{
    private readonly CurrentResolver _current = new(engine.Records);

    /// <param name="request">The range and the options of the listing.</param>
    /// <param name="placement">The one layout under which all drives are called.</param>
    /// <param name="partition">The partition of all registers in the range, if they share one. Only its drives are asked.</param>
    /// <param name="cancellationToken">Cancels the listing. No partial page is returned.</param>
    public async ValueTask<ObjectResult<RegisterPage>> ListAsync(
        ListRequest request, StorePlacement placement, int? partition, CancellationToken cancellationToken)
    {
        DriveGroups groups = partition is null || placement.Groups.Count == 1 ? placement.Groups : new(placement.Layout, partition);
        RegisterMerge merge = new(engine, placement, groups, request);
        RegisterReader rows = reader.For(request);
        RegisterPageBuilder page = new(rows, Math.Clamp(request.Limit, 1, ListLimits.MostEntries));
        VersionResolver? versions = request.AllVersions ? new VersionResolver(rows, merge) : null;
        bool isEnd = false;
        while (!isEnd && page.Room > 0)
        {
            if (merge.IsStarved && !await merge.FillAsync(page.Room, cancellationToken))
            {
                return ObjectError.ReadQuorumLost;
            }

            isEnd = !merge.MoveNext();
            if (!isEnd)
            {
                ObjectError error = versions is null
                    ? await AddCurrentAsync(request, merge, page, cancellationToken)
                    : await AddVersionsAsync(request, merge, page, versions, cancellationToken);
                if (error != ObjectError.None)
                {
                    return error;
                }
            }

            if (page.HasReads && (isEnd || page.Room == 0 || page.ReadsEnough))
            {
                ObjectError error = await page.FinishReadsAsync();
                if (error != ObjectError.None)
                {
                    return error;
                }
            }
        }

        return page.Build(isEnd || merge.IsEnd);
    }

    private async ValueTask<ObjectError> AddCurrentAsync(
        ListRequest request, RegisterMerge merge, RegisterPageBuilder page, CancellationToken cancellationToken)
    {
        int rolled = ListStart.CommonPrefixSize(request.Prefix.Span, request.Delimiter.Span, merge.Name.Span);
        if (!_current.TryResolve(merge, out RegisterValue? value))
        {
            if (rolled == 0)
            {
                page.Read(merge.Key, merge.Name, cancellationToken);
                merge.Pass();
                return ObjectError.None;
            }

            ObjectResult<ResolvedRegister> read = await reader.For(request).ReadAsync(
                merge.Key, null, withInline: false, cancellationToken);
            if (!read.IsOk)
            {
                return read.Error;
            }

            value = read.Value.Current;
        }

        if (value is not null)
        {
            page.Add(new RegisterRow(merge.Name, [value], IsCut: false));
        }

        if (rolled > 0)
        {
            LeavePrefix(merge, merge.Name, rolled, isEvident: value is not null);
        }
        else
        {
            merge.Pass();
        }

        return ObjectError.None;
    }

    private static async ValueTask<ObjectError> AddVersionsAsync(
        ListRequest request,
        RegisterMerge merge,
        RegisterPageBuilder page,
        VersionResolver versions,
        CancellationToken cancellationToken)
    {
        // One live version is enough to prove that a common prefix is not empty.
        ReadOnlyMemory<byte> name = merge.Name;
        int rolled = ListStart.CommonPrefixSize(request.Prefix.Span, request.Delimiter.Span, name.Span);
        ObjectResult<RegisterRow> row = await versions.ResolveAsync(rolled > 0 ? 1 : page.Room, cancellationToken);
        if (!row.IsOk)
        {
            return row.Error;
        }

        bool isLive = row.Value.Values.Count > 0;
        if (isLive)
        {
            page.Add(row.Value);
        }

        if (rolled > 0)
        {
            LeavePrefix(merge, name, rolled, isLive);
        }

        return ObjectError.None;
    }

    private static void LeavePrefix(RegisterMerge merge, ReadOnlyMemory<byte> name, int rolled, bool isEvident)
    {
        ReadOnlyMemory<byte> prefix = name[..rolled];
        if (isEvident)
        {
            merge.SkipTo(RegisterNames.Behind(prefix.Span));
        }
        else
        {
            merge.LookInside(name, prefix);
        }
    }
}
