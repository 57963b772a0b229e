using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using static Cairn.Client.Settings.BucketSettingTable;

namespace Cairn.Client.Settings;

/// <summary>Brings the settings of one bucket into a wanted state, in an order that works for any mix.</summary>
/// <remarks>
/// Steps: (1) remove settings, (2) write the others in the table's order, and (3) loosen the public access block.
/// The bucket's own block or policy can reject a step. If that setting is among those being written, it is relaxed for
/// one request: the block loses the flag that rejects the request, and the policy exempts root.
/// Invariant: a setting is withheld while another one that limits its effect is missing.
/// Failure: if the process ends while a setting is relaxed, the next run finds it different and writes it again.
/// Concurrency: one call at a time.
/// </remarks>
/// <param name="present">The bucket's documents by name. The writer keeps them up to date.</param>
/// <param name="send">Writes one document, or removes the setting if the document is null.</param>
/// <param name="onFailure">Is called once for each setting that is not written. Unless it throws, work goes on.</param>
public sealed class SettingWriter(
    Dictionary<string, string> present,
    Func<string, string?, CancellationToken, Task> send,
    Action<string, Exception> onFailure)
{
    /// <summary>A relaxed setting is put back even after a cancellation, but Ctrl+C must not take long.</summary>
    private static readonly TimeSpan PutBackTimeout = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _failed = [];
    private IReadOnlyDictionary<string, string> _wanted = new Dictionary<string, string>();
    private string[] _names = [];
    private string? _formerPolicy;

    /// <summary>Writes those of the named settings whose documents differ from the present ones.</summary>
    /// <param name="wanted">All documents that the bucket should have in the end.</param>
    /// <param name="names">The settings that this call may change. One without a wanted document is removed.</param>
    /// <param name="cancellationToken">Stops after any step.</param>
    public async Task ApplyAsync(
        IReadOnlyDictionary<string, string> wanted, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        _wanted = wanted;
        _names = [.. Supported.Select(kind => kind.Name).Intersect(names)];
        _formerPolicy = Present(Policy);

        // (1) An old ACL forbids some ownerships, and must go before a policy that limits it.
        foreach (string name in _names.Except([Policy, PublicAccessBlock]).Except(wanted.Keys).Reverse())
        {
            await TryWriteAsync(name, null, cancellationToken);
        }

        // (2) The old restrictions stay until the policy and the ACL that they restrict have been replaced.
        bool changesAccess = _names.Any(name => name is Policy or Acl && Present(name) != Wanted(name));
        foreach (string name in _names)
        {
            string? document = name == PublicAccessBlock && changesAccess
                ? BlockFlags.KeepRestrictions(Wanted(name), Present(name))
                : Wanted(name);
            await TryWriteAsync(name, document, cancellationToken);
        }

        // (3) This also repeats the write of a relaxed setting that could not be put back.
        await TryWriteAsync(PublicAccessBlock, Wanted(PublicAccessBlock), cancellationToken);
        await TryWriteAsync(Policy, Wanted(Policy), cancellationToken);
    }

    /// <summary>Exempts root from the present policy, so that it can write objects. The caller puts it back.</summary>
    /// <returns>False if the policy denies no writes, or if the server refuses the change.</returns>
    public async Task<bool> TryExemptRootAsync(CancellationToken cancellationToken)
    {
        _names = [PublicAccessBlock];
        string policy = Present(Policy) ?? "";
        string exempting = PolicyStatements.ExemptRoot(policy);
        return exempting != policy && await TryAsync(() => PutAsync(Policy, exempting, cancellationToken));
    }

    private static async Task<bool> TryAsync(Func<Task> write)
    {
        try
        {
            await write();
            return true;
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            return false;
        }
    }

    private string? Present(string name) => present.GetValueOrDefault(name);

    private string? Wanted(string name) => _wanted.GetValueOrDefault(name);

    private bool MayChange(string name) => _names.Contains(name) && !_failed.Contains(name);

    private bool Lacks(string name, string element, string value) =>
        SettingXml.Has(Wanted(name), element, value) && !SettingXml.Has(Present(name), element, value);

    /// <summary>Returns the missing setting without which a document would grant or delete too much.</summary>
    private string? FindMissing(string name, string? document) => name switch
    {
        PublicAccessBlock when _failed.Overlaps([Policy, Acl])
            && BlockFlags.KeepRestrictions(document, Present(name)) != document => _failed.Contains(Acl) ? Acl : Policy,
        _ when document is null => null,
        Lifecycle when Lacks(Versioning, "Status", "Enabled") => Versioning,
        Policy when Lacks(PublicAccessBlock, BlockFlags.RestrictPolicy, "true")
            && PolicyStatements.MayBePublic(document) => PublicAccessBlock,
        Acl when Lacks(PublicAccessBlock, BlockFlags.IgnoreAcls, "true") => PublicAccessBlock,
        Acl when PolicyStatements.HasDeny(Wanted(Policy)) && Present(Policy) != Wanted(Policy) => Policy,
        _ => null,
    };

    private async Task TryWriteAsync(string name, string? document, CancellationToken cancellationToken)
    {
        if (!MayChange(name) || Present(name) == document)
        {
            return;
        }

        if (FindMissing(name, document) is { } missing)
        {
            Fail(name, new InvalidOperationException(
                $"It was withheld, because without the setting {missing} it could grant access or delete objects."));
            if (name == Policy)
            {
                await KeepDenialsAsync(document!, cancellationToken);
            }

            return;
        }

        try
        {
            await PutDespitePolicyAsync(name, document, cancellationToken);
        }
        catch (Exception refusal) when (refusal is S3Exception or AdminException)
        {
            Fail(name, refusal);
            return;
        }

        if (Present(name) != document)
        {
            Fail(name, new InvalidOperationException(
                "It lacks BlockPublicPolicy, because the bucket's policy is public and denies changes to the block."));
        }
    }

    private void Fail(string name, Exception failure)
    {
        _failed.Add(name);
        onFailure(name, failure);
    }

    private async Task KeepDenialsAsync(string policy, CancellationToken cancellationToken)
    {
        if (Present(Policy) is null && PolicyStatements.HasDeny(policy))
        {
            string denials =
                PolicyStatements.Replace(policy, PolicyStatements.Read(policy).Where(PolicyStatements.IsDeny));
            await TryAsync(() => PutAsync(Policy, denials, cancellationToken));
        }
    }

    private async Task PutDespitePolicyAsync(string name, string? document, CancellationToken cancellationToken)
    {
        try
        {
            await PutAsync(name, document, cancellationToken);
        }
        catch (S3Exception denial) when (denial.Status == HttpStatusCode.Forbidden
            && name != Policy && MayChange(Policy) && PolicyStatements.HasDeny(Present(Policy)))
        {
            Func<Task> retry = () => PutAsync(name, document, cancellationToken);
            string exempting = PolicyStatements.ExemptRoot(Present(Policy)!);
            if (await TryAsync(() => WithAsync(Policy, exempting, retry, cancellationToken)))
            {
                return;
            }

            // The exemption helps only root. Other callers need the policy that was there before, or its removal.
            if (name != Acl && Wanted(Policy) is not null)
            {
                throw;
            }

            await WithAsync(Policy, Wanted(Policy) is null ? null : _formerPolicy, retry, cancellationToken);
        }
    }

    private async Task PutAsync(string name, string? document, CancellationToken cancellationToken)
    {
        string? flag = name switch { Policy => BlockFlags.BlockPolicy, Acl => BlockFlags.BlockAcls, _ => null };
        try
        {
            await SendAsync();
        }
        catch (S3Exception denial) when (denial.Status == HttpStatusCode.Forbidden
            && flag is not null && MayChange(PublicAccessBlock) && BlockFlags.Has(Present(PublicAccessBlock), flag))
        {
            string relaxed = BlockFlags.Without(Present(PublicAccessBlock)!, flag);
            await WithAsync(PublicAccessBlock, relaxed, SendAsync, cancellationToken);
        }

        async Task SendAsync()
        {
            if (Present(name) == document)
            {
                return;
            }

            await send(name, document, cancellationToken);
            present.Remove(name);
            if (document is not null)
            {
                present[name] = document;
            }
        }
    }

    /// <summary>Gives the policy or the block a relaxed value for the duration of one write.</summary>
    private async Task WithAsync(string name, string? relaxed, Func<Task> write, CancellationToken cancellationToken)
    {
        string original = Present(name)!;
        await PutAsync(name, relaxed, cancellationToken);
        try
        {
            await write();
        }
        finally
        {
            // If this is refused, step (3) finds the setting different, and writes or reports it.
            using CancellationTokenSource timeout = new(PutBackTimeout);
            await TryAsync(() => PutAsync(name, original, timeout.Token));
        }
    }
}
