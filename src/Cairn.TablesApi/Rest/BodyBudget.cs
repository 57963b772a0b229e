using Cairn.Tables;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Rest;

/// <summary>Bounds the memory of all large request bodies of a node together.</summary>
internal sealed class BodyBudget
{
    /// <summary>Eight bodies of the largest size. Parsing takes about three times as much again.</summary>
    private const long MaxBytes = 128 << 20;

    private long _usedBytes;

    /// <summary>Takes bytes until the request has ended.</summary>
    /// <exception cref="TableException">Busy: they are not there.</exception>
    public void Take(HttpResponse response, int sizeBytes)
    {
        if (Interlocked.Add(ref _usedBytes, sizeBytes) > MaxBytes)
        {
            Interlocked.Add(ref _usedBytes, -sizeBytes);
            throw new TableException(TableError.Busy, "Too many large requests are under way. Try again in a moment.");
        }

        response.OnCompleted(() => Task.FromResult(Interlocked.Add(ref _usedBytes, -sizeBytes)));
    }
}
