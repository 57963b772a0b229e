using System.Text.Json;
using Cairn.Tables.Messages;
using Cairn.Tables.Streaming;
using Cairn.Tables.Topics;
using Cairn.TablesApi.Contracts;

namespace Cairn.TablesApi.Rest;

/// <summary>The routes of Kafka sources.</summary>
internal static class SourceRoutes
{
    public static async Task<Answers.SourceList> ListAsync(RestCall call) =>
        new(await call.Tables.Service.Sources.ListAsync(call.Cancellation), SourceMapping.Formats);

    public static async Task<Answers.SourcePut> PutAsync(RestCall call)
    {
        Requests.PutSource request = await call.ReadAsync<Requests.PutSource>(hasSecrets: true);
        TopicAddress address = new(Given.Text(request.Topic, "topic"), GetSettings(request));
        SourceRequest source = new(call.Values[0], Given.Text(request.Table, "table"), address, request.Start)
        {
            Mapping = GetMapping(request),
            IsDryRun = request.DryRun,
        };
        SourceReceipt receipt = await call.Tables.Service.Sources.PutAsync(source, call.Cancellation);

        // Only accepted values are audited, because an address may have been refused for a password in it.
        bool? dryRun = source.IsDryRun ? true : null;
        var audited = new { source.Table, address.Topic, Endpoint = address.Brokers, source.Start, source.Mapping, DryRun = dryRun };
        call.Record?.Invoke(JsonSerializer.SerializeToUtf8Bytes(audited, RestJson.Options));
        return new(receipt.Message, Warnings: receipt.Warnings.Count == 0 ? null : receipt.Warnings, Preview: receipt.Preview);
    }

    public static async Task<Answers.Done> PauseAsync(RestCall call)
    {
        await call.Tables.Service.Sources.PauseAsync(call.Values[0], call.Cancellation);
        return new($"Paused the source {call.Values[0]}.");
    }

    public static async Task<Answers.Done> ResumeAsync(RestCall call, Requests.ResumeSource request) =>
        new(await call.Tables.Service.Sources.ResumeAsync(call.Values[0], request.Start, call.Cancellation));

    public static async Task<Answers.Done> RemoveAsync(RestCall call)
    {
        await call.Tables.Service.Sources.RemoveAsync(call.Values[0], call.Cancellation);
        return new($"Removed the source {call.Values[0]}. Its table keeps its rows and offsets.");
    }

    private static SourceMapping? GetMapping(Requests.PutSource request) =>
        request is { Format: null, Key: null, Time: null, Delete: null, Metadata: null } ? null : new()
        {
            Format = request.Format ?? SourceMapping.Json,
            Key = request.Key ?? [],
            Time = request.Time,
            Delete = request.Delete,
            Metadata = request.Metadata == true,
        };

    private static Dictionary<string, string> GetSettings(Requests.PutSource request)
    {
        (string Name, string? Value)[] settings =
        [
            ("BROKERS", Given.Text(request.Brokers, "brokers")),
            ("SASL", FormatSwitch(request.Sasl)),
            ("SASL_USERNAME", request.SaslUsername),
            ("SASL_PASSWORD", request.SaslPassword),
            ("SASL_MECHANISM", request.SaslMechanism),
            ("TLS", FormatSwitch(request.Tls)),
            ("TLS_SKIP_VERIFY", FormatSwitch(request.TlsSkipVerify)),
            ("CERT_AUTHORITY", request.CertAuthority),
            ("CLIENT_TLS_CERT", request.ClientTlsCert),
            ("CLIENT_TLS_KEY", request.ClientTlsKey),
        ];
        return settings
            .Where(setting => !string.IsNullOrEmpty(setting.Value))
            .ToDictionary(setting => setting.Name, setting => setting.Value!);
    }

    private static string? FormatSwitch(bool? isOn) => isOn switch
    {
        true => "on",
        false => "off",
        null => null,
    };
}
