using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Text.RegularExpressions;
using Cairn.Http.Tables;
using Cairn.TablesApi.Access;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Wire;
using Microsoft.AspNetCore.Http;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>Negotiates TLS, reads the startup message and authenticates the client.</summary>
/// <remarks>Invariant: the server asks for a cleartext password only inside TLS.</remarks>
internal sealed partial class Handshake(MessageChannel channel, TableCalls calls, SslServerAuthenticationOptions? tls)
{
    /// <summary>The user whose password is an API key. The node keeps only the hashes of such keys, which SCRAM cannot use.</summary>
    public const string ApiKeyUser = "api-key";

    /// <summary>This is large enough for a session token.</summary>
    private const int MaxMessageBytes = 16 << 10;

    private const int Version = 3 << 16;
    private const int CancelRequest = 80877102;
    private const int TlsRequest = 80877103;
    private const int GssRequest = 80877104;

    private readonly Dictionary<string, string> _parameters = [];

    private enum Step
    {
        Ok = 0,
        CleartextPassword = 3,
        Sasl = 10,
        SaslContinue = 11,
        SaslFinal = 12,
    }

    /// <summary>The user, and the run-time parameters that the client has asked for.</summary>
    public IEnumerable<KeyValuePair<string, string>> Settings =>
        _parameters.Where(pair => pair.Key is not ("database" or "options" or "session_token") && !IsExtension(pair.Key));

    /// <returns>The key in a request to cancel a statement, or null if the client wants a session.</returns>
    public async Task<(int ProcessId, int Secret)?> ReadStartupAsync(CancellationToken cancellationToken)
    {
        for (HashSet<int> requests = []; ;)
        {
            FieldReader message = await ReadAsync(cancellationToken);
            int code = message.Int32();
            if (code == CancelRequest)
            {
                return (message.Int32(), message.Int32());
            }

            if (code is not (TlsRequest or GssRequest) || !requests.Add(code))
            {
                ReadParameters(code, message);
                return null;
            }

            message.End();
            bool isAccepted = code == TlsRequest && tls is not null;
            channel.SendByte(isAccepted ? 'S' : 'N');
            await channel.FlushAsync();
            if (isAccepted)
            {
                await channel.EncryptAsync(tls!, cancellationToken);
            }
        }
    }

    public async Task<ClientIdentity> SignInAsync(IPAddress? address, CancellationToken cancellationToken)
    {
        long startedAt = Stopwatch.GetTimestamp();
        KeyProof proof = new(
            _parameters.GetValueOrDefault("user") ?? throw SqlStateException.Malformed("it names no user"),
            "",
            _parameters.GetValueOrDefault("session_token"));
        ClientIdentity client = new(calls, proof, address, channel.IsEncrypted);
        try
        {
            string secret = await ReadSecretAsync(proof, cancellationToken) ?? throw new NotSignedInException(
                $"The access key or its secret is wrong. To sign in with an API key, use TLS and the user name {ApiKeyUser}.");
            client = new(calls, proof with { Secret = secret }, address, channel.IsEncrypted);
            await client.AdmitAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is not ClientGoneException)
        {
            client.Audit("SignIn", null, Failures.HttpStatusOf(failure), startedAt);
            throw;
        }

        client.Audit("SignIn", null, StatusCodes.Status200OK, startedAt);
        channel.Send(BackendMessage.Authentication, Begin(Step.Ok));
        return client;
    }

    private static FieldWriter Begin(Step step) => new FieldWriter().Int32((int)step);

    private static bool IsExtension(string name) => name.StartsWith("_pq_.", StringComparison.Ordinal);

    private void ReadParameters(int version, FieldReader message)
    {
        if (version >> 16 != Version >> 16)
        {
            throw SqlStateException.Malformed("expected version 3 of the PostgreSQL protocol");
        }

        while (message.Text() is { Length: > 0 } name)
        {
            _parameters[name] = message.Text();
        }

        message.End();
        foreach (Match option in Option().Matches(_parameters.GetValueOrDefault("options", "")))
        {
            _parameters[option.Groups[1].Value.Replace('-', '_')] = option.Groups[2].Value.Replace("\\ ", " ");
        }

        List<string> extensions = [.. _parameters.Keys.Where(IsExtension)];
        if (version != Version || extensions.Count > 0)
        {
            FieldWriter body = new FieldWriter().Int32(Version).Int32(extensions.Count);
            extensions.ForEach(name => body.Text(name));
            channel.Send(BackendMessage.NegotiateProtocolVersion, body);
        }
    }

    /// <returns>The secret that the client has sent or proved, or null if its proof is wrong.</returns>
    private async Task<string?> ReadSecretAsync(KeyProof claim, CancellationToken cancellationToken)
    {
        if (tls is not null && !channel.IsEncrypted)
        {
            throw new SqlStateException(SqlState.InvalidAuthorization, "This port requires TLS. Connect with sslmode=verify-full.");
        }

        if (calls.Gate.IsOpen)
        {
            return "";
        }

        if (claim.AccessKey == ApiKeyUser && channel.IsEncrypted)
        {
            return (await AskAsync(Begin(Step.CleartextPassword), cancellationToken)).Text();
        }

        FieldReader first = await AskAsync(Begin(Step.Sasl).Text(ScramExchange.Mechanism).Byte(0), cancellationToken);
        ScramExchange scram = first.Text() == ScramExchange.Mechanism && first.Value() is { } response
            ? new(response.RestAsText())
            : throw SqlStateException.Malformed($"expected the mechanism {ScramExchange.Mechanism}");
        string final = (await AskAsync(Begin(Step.SaslContinue).Utf8(scram.Challenge), cancellationToken)).RestAsText();
        string? secret = await calls.Gate.FindSecretAsync(claim.AccessKey, claim.SessionToken, cancellationToken);

        // The proof of an unknown user is verified too, so that both failures take the same time.
        if (scram.Verify(final, secret ?? "") is not { } signature || secret is null)
        {
            return null;
        }

        channel.Send(BackendMessage.Authentication, Begin(Step.SaslFinal).Utf8(signature));
        return secret;
    }

    private async Task<FieldReader> AskAsync(FieldWriter request, CancellationToken cancellationToken)
    {
        channel.Send(BackendMessage.Authentication, request);
        await channel.FlushAsync();
        return await channel.ReadTypeAsync(cancellationToken) == 'p'
            ? await ReadAsync(cancellationToken)
            : throw SqlStateException.Malformed("expected a password");
    }

    private async Task<FieldReader> ReadAsync(CancellationToken cancellationToken)
    {
        await channel.ReadSizeAsync(MaxMessageBytes, cancellationToken);
        return await channel.ReadBodyAsync(cancellationToken);
    }

    [GeneratedRegex(@"(?<!\S)(?:-c\s*|--)([^\s=]+)=((?:\\ |\S)*)")]
    private static partial Regex Option();
}
