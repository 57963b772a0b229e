using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Objects.Healing;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Operations;

/// <summary>Lists the versions that cannot be read, and gives them up or reverts them.</summary>
internal static class LostOperations
{
    /// <summary>Pages are small, because the data of each entry is read.</summary>
    private const int PageSize = 50;

    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        string? from = call.Query("from") is { Length: > 0 } position ? position : null;
        LostPage page;
        try
        {
            page = await call.Services.Store.Lost.ListAsync(from, PageSize, call.Cancellation);
        }
        catch (FormatException)
        {
            return S3Error.InvalidArgument.Because(
                "The parameter 'from' must be the 'next' value of the previous page.");
        }

        LostReport report = new([.. page.Versions.Select(Describe)]) { Next = page.Next };
        return await call.AnswerAsync(report, AdminJson.Default.LostReport);
    }

    public static Task<S3Error?> GiveUpAsync(AdminCall call) =>
        ResolveAsync(call, call.Services.Store.Lost.GiveUpAsync);

    public static Task<S3Error?> RevertAsync(AdminCall call) =>
        ResolveAsync(call, call.Services.Store.Lost.RevertAsync);

    private static async Task<S3Error?> ResolveAsync(
        AdminCall call, Func<string, bool, CancellationToken, Task<string?>> resolve)
    {
        if (call.Query("id") is not { Length: > 0 } id)
        {
            return S3Error.InvalidArgument.Because("The parameter 'id' must be the ID of a lost version.");
        }

        if (await resolve(id, call.Query("force") == "true", call.Cancellation) is { } refusal)
        {
            return new S3Error("LostVersionKept", StatusCodes.Status409Conflict, refusal);
        }

        call.AnswerNothing();
        return null;
    }

    private static LostEntry Describe(LostVersion lost) =>
        new(lost.Id, lost.Name, lost.VersionName, NameOf(lost.Kind))
    {
        Written = lost.Written,
        LastReadable = lost.LastReadable,
        AbsentDrives = lost.AbsentDrives,
        OtherSite = lost.OtherSite,
        IsLocked = lost.IsLocked,
        Remedy = lost.Remedy,
    };

    private static string NameOf(LossKind kind) => kind switch
    {
        LossKind.Lost => "lost",
        LossKind.Undecided => "undecided",
        LossKind.Unparsable => "unparsable",
        LossKind.Damaged => "damaged",
        LossKind.Corrupt => "corrupt",
        _ => "unreachable",
    };
}
