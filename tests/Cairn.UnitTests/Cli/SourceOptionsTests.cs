using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.Cli;
using Cairn.Cli.Commands;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class SourceOptionsTests : IDisposable
{
    private const string Pem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
    private const string Sasl = "--sasl-username ann --sasl-password-file FILE";

    private readonly string _file = Path.GetTempFileName();

    [Theory]
    [InlineData("--start latest", """ "start":"latest" """)]
    [InlineData("--tls", """ "tls":true,"tls_skip_verify":false """)]
    [InlineData("--tls-skip-verify", """ "tls":true,"tls_skip_verify":true """)]
    [InlineData(
        Sasl + " --sasl-mechanism sha512",
        """ "sasl_username":"ann","sasl_mechanism":"sha512","sasl":true,"sasl_password":"secret" """)]
    public async Task The_request_has_only_the_chosen_settings(string flags, string fields)
    {
        File.WriteAllText(_file, "secret");
        JsonObject body = await ReadAsync(flags);
        Assert.Equal($$"""{"brokers":"b:1","topic":"in","table":"out",{{fields.Trim()}}}""", body.ToJsonString());
    }

    [Theory]
    [InlineData("utf-8", "", "\n")]
    [InlineData("utf-8", "\uFEFF", "\r\n")]
    [InlineData("utf-16", "\uFEFF", "\r\n")]
    public async Task Files_are_read_as_editors_save_them(string encoding, string mark, string newline)
    {
        Save(" pässword \n\n");
        Assert.Equal(" pässword ", (string?)(await ReadAsync(Sasl))["sasl_password"]);

        Save($"{Pem}{mark}{Pem}\n");
        foreach (string field in (string[])["cert_authority", "client_tls_cert", "client_tls_key"])
        {
            JsonObject body = await ReadAsync($"--{field.Replace('_', '-')} FILE");
            Assert.Equal(Pem + Pem, (string?)body[field]);
            Assert.True((bool?)body["tls"]);
        }

        void Save(string text) =>
            File.WriteAllBytes(_file, Encoding.GetEncoding(encoding).GetBytes(mark + text.ReplaceLineEndings(newline)));
    }

    [Theory]
    [InlineData(Sasl, "\nsecret", "the first line must be the password")]
    [InlineData(Sasl, "secret-ä", "in UTF-8")]
    [InlineData("--sasl-username ann", "", "SASL needs both")]
    [InlineData("--sasl-mechanism plain", "", "SASL needs both")]
    [InlineData("--sasl-password-file FILE", "secret", "SASL needs both")]
    [InlineData("--sasl-username ann --sasl-password-file secret", "", "--sasl-password-file: the file cannot be read")]
    [InlineData("--cert-authority .", "", "--cert-authority: the file cannot be read")]
    [InlineData("--client-tls-key FILE", "secret", "--client-tls-key: the file is not in PEM format")]
    public async Task Wrong_input_is_explained_without_the_secret(string flags, string content, string message)
    {
        File.WriteAllText(_file, content, Encoding.Latin1);
        UsageException problem = await Assert.ThrowsAsync<UsageException>(() => ReadAsync(flags));
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem.Message, StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(_file);

    private Task<JsonObject> ReadAsync(string flags)
    {
        Command command = new("add");
        SourceOptions options = new(command);
        string[] words = $"--brokers b:1 --topic in --table out {flags}".Split(' ');
        ParseResult parsed = command.Parse([.. words.Select(word => word == "FILE" ? _file : word)]);
        Assert.Empty(parsed.Errors);
        return options.ReadAsync(parsed);
    }
}
