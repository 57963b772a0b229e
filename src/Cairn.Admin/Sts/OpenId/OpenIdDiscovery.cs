using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>What an identity provider publishes of itself: its name and its keys.</summary>
/// <remarks>
/// Purpose: keys are read when they are first needed, again when they are an hour old, and at once when a token names one that is
/// not known, since providers change them. While the provider is away, those that are known are used for a day.
/// Failure: after a failure nobody waits for the provider for a while: callers are told at once. The reason is for the log alone: it
/// can name addresses of the provider's network.
/// Concurrency: any caller; one of them reads, and the others wait for the same answer.
/// </remarks>
/// <param name="address">Of the discovery document.</param>
/// <param name="documents">Reads it, and the keys.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Hears when the provider goes away, and when it is back.</param>
internal sealed class OpenIdDiscovery(string address, IDocumentRetriever documents, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan FreshTime = TimeSpan.FromHours(1);

    /// <summary>A key that the provider withdrew must not count for long because nobody can be asked.</summary>
    private static readonly TimeSpan MostAge = TimeSpan.FromDays(1);

    /// <summary>Tokens with invented keys must not make the node ask more often.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private Task _reading = Task.CompletedTask;
    private DateTimeOffset _tried = DateTimeOffset.MinValue;
    private DateTimeOffset _read = DateTimeOffset.MinValue;
    private OpenIdConnectConfiguration? _known;
    private bool _isAway;

    /// <summary>What is known of the provider, read now if need be.</summary>
    /// <param name="than">Something newer is needed, if there is; null: whatever is recent enough.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <returns>Null when nobody can know it now.</returns>
    public async ValueTask<OpenIdConnectConfiguration?> GetAsync(
        OpenIdConnectConfiguration? than, CancellationToken cancellationToken)
    {
        Task? reading = null;
        lock (_gate)
        {
            DateTimeOffset now = time.GetUtcNow();
            bool isUsable = _known is not null && (now - _read).Duration() < MostAge;
            if (!isUsable || (now - _read).Duration() >= FreshTime || ReferenceEquals(than, _known))
            {
                if (_reading.IsCompleted && (now - _tried).Duration() >= Pause)
                {
                    _tried = now;
                    _reading = ReadAsync();
                }

                // A key may have been withdrawn since: nobody is let in by old ones while the provider can be asked.
                reading = isUsable && than is null && _isAway ? null : _reading;
            }
        }

        if (reading is not null)
        {
            await reading.WaitAsync(cancellationToken);
        }

        lock (_gate)
        {
            return (time.GetUtcNow() - _read).Duration() < MostAge ? _known : null;
        }
    }

    private async Task ReadAsync()
    {
        // The caller holds the lock.
        await Task.Yield();
        OpenIdConnectConfiguration? read = null;
        string? problem = null;
        using CancellationTokenSource limit = new(BoundedDocuments.MostTime, time);
        try
        {
            read = await OpenIdConnectConfigurationRetriever.GetAsync(address, documents, limit.Token);
            problem = string.IsNullOrEmpty(read.Issuer) ? $"{address} does not specify an issuer" : null;
        }
        catch (Exception failure)
        {
            // Whatever the provider sends must end in an answer to those who wait; the library has many exceptions for it.
            problem = limit.IsCancellationRequested || failure is OperationCanceledException
                ? $"{address} did not respond in time"
                : failure.GetBaseException().Message;
        }

        bool wasAway;
        lock (_gate)
        {
            // Who comes after a long silence does not wait for another one.
            _tried = time.GetUtcNow();
            wasAway = _isAway;
            _isAway = problem is not null;
            if (problem is null)
            {
                _known = read;
                _read = _tried;
            }
        }

        if (problem is not null && !wasAway)
        {
            Log.IsAway(logger, AddressText.HideQueries(problem));
        }
        else if (problem is null && wasAway)
        {
            Log.Answers(logger, AddressText.HideQueries(address));
        }
    }
}
