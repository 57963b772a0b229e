using System.Security.Cryptography;
using Cairn.Admin.Calls;
using Cairn.Client.Admin;
using Cairn.Http.Errors;
using Cairn.Security;
using Cairn.Security.Identities;
using Microsoft.AspNetCore.Http;

namespace Cairn.Admin.Identities;

/// <summary>Adds accounts beside the store's own, lists and removes them.</summary>
internal static class AccountOperations
{
    public static async Task<S3Error?> ListAsync(AdminCall call)
    {
        (IReadOnlyList<AccountSummary>? accounts, IdentityProblem? problem) = await Administer(call).ListAsync(call.Cancellation);
        return accounts is null ? problem!.ToError() : await call.AnswerAsync(
            [
                .. accounts.Select(account => new AccountReport(
                    account.Account.Id,
                    account.Account.CanonicalId,
                    account.Record.Name,
                    !account.Record.IsDisabled,
                    account.Buckets,
                    account.Record.Created)),
            ],
            IdentityJson.Default.AccountReportArray);
    }

    public static async Task<S3Error?> AddAsync(AdminCall call)
    {
        // None begins with a zero: spreadsheets and YAML take such an id for a shorter number.
        Account account = Account.Of(RandomNumberGenerator.GetString("123456789", 1) + RandomNumberGenerator.GetString("0123456789", 11));
        (string, string) key = (IdentityCalls.NewAccessKey(account), IdentityCalls.NewSecretKey());
        return await AnswerAsync(call, account, key, await Administer(call).AddAsync(account, call.Name(), key, call.Cancellation));
    }

    public static async Task<S3Error?> AddKeyAsync(AdminCall call)
    {
        Account account = ReadAccount(call);
        (string, string) key = (IdentityCalls.NewAccessKey(account), IdentityCalls.NewSecretKey());
        bool isOnly = call.Query("only") == "true";
        return await AnswerAsync(call, account, key, await Administer(call).AddKeyAsync(account, key, isOnly, call.Cancellation));
    }

    public static async Task<S3Error?> RemoveAsync(AdminCall call) =>
        Answer(call, await Administer(call).RemoveAsync(ReadAccount(call), call.Cancellation));

    public static async Task<S3Error?> EnableAsync(AdminCall call) =>
        Answer(call, await Administer(call).SwitchAsync(ReadAccount(call), isDisabled: false, call.Cancellation));

    public static async Task<S3Error?> DisableAsync(AdminCall call) =>
        Answer(call, await Administer(call).SwitchAsync(ReadAccount(call), isDisabled: true, call.Cancellation));

    private static AccountAdministration Administer(AdminCall call) => new(call.Services.Store, call.Identities.Accounts);

    private static Account ReadAccount(AdminCall call) => call.Query("id") is { } id && Account.IsId(id) && id != Account.StoreId
        ? Account.Of(id)
        : throw new S3Exception(S3Error.InvalidRequest.Because(
            "Specify an account by its 12-digit ID (see 'cairn admin account list'). The store's own account cannot be changed."));

    private static S3Error? Answer(AdminCall call, IdentityProblem? problem)
    {
        call.AnswerNothing();
        return problem?.ToError();
    }

    private static async Task<S3Error?> AnswerAsync(
        AdminCall call, Account account, (string AccessKey, string Secret) key, IdentityProblem? problem) =>
        problem?.ToError() ?? await call.AnswerAsync(
            new AccountReceipt(account.Id, key.AccessKey, key.Secret),
            IdentityJson.Default.AccountReceipt,
            StatusCodes.Status201Created);
}
