using System.Text;
using Cairn.MinioCiphers;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Api.Admin;

/// <summary>
/// Method: bodies that mc and MinIO exchanged, and for what those do not show bodies made by another implementation.
/// </summary>
public sealed class SealedBodyTests
{
    private const string Secret = "recordsecret123";

    [Theory]
    [InlineData(
        "M1yQjO5eLXitIOLAAg77lt5Ax/758437QGzIF30KOUAAB8D3HffcGknLucLRxcC6HDEyR2BgwD2PWSN8UCKYERZbfOLDdD7LxrZs"
            + "Q3mX318h9p6/S7tkDdaPaqJ3vf6SK4lAaFmgjIY=",
        "{\"secretKey\":\"alicesecret1\",\"status\":\"enabled\"}")]
    [InlineData(
        "1lY0wX5gvFf6Kd7R9rtONd3cC/Buh7CUoYhnfsESbx4AOpCRq+ptjjewsUcFhYP+9MWwNuLpvJ7W3+OD8BK21zgS15l4K9tbJNWH"
            + "Xnp67j0GJBa0r51XjN5GNNvb+vnJtlI=",
        "{\"policies\":[\"readmedia\"],\"user\":\"alice\"}")]
    [InlineData("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8Bbm9uY2Vub27goSFLd3oU1l1carME1fumG/X+", "one")]
    [InlineData("AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8Cbm9uY2Vub279zVMYcTSaJNMIN7BJ4JXR9/op", "two")]
    public async Task Bodies_of_other_programs_are_opened(string body, string text) =>
        Assert.Equal(text, Encoding.UTF8.GetString((await OpenAsync(Convert.FromBase64String(body)))!));

    [Fact]
    public async Task A_long_body_of_another_program_is_opened_and_only_as_it_was_made()
    {
        byte[] body = await File.ReadAllBytesAsync(
            Path.Combine(Repository.Root, "tests/Cairn.UnitTests/Api/Admin/two-fragments.bin"),
            TestContext.Current.CancellationToken);
        Assert.Equal(new string('x', 16384) + "end", Encoding.UTF8.GetString((await OpenAsync(body))!));
        const int first = 41 + 16400;
        Assert.Null(await OpenAsync(body[..first]));
        Assert.Null(await OpenAsync([.. body[..41], .. body[first..]]));
        Assert.Null(await OpenAsync([.. body, .. new byte[16]]));
        Assert.Null(await OpenAsync(body[..^5]));
        Assert.Null(await SealedBody.OpenAsync(body, "another", TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(16383)]
    [InlineData(16384)]
    [InlineData(16385)]
    [InlineData(40000)]
    public async Task What_is_sealed_is_opened_and_no_changed_byte_passes(int size)
    {
        byte[] text = [.. Enumerable.Range(0, size).Select(number => (byte)number)];
        byte[] body = SealedBody.Seal(text, Secret);
        Assert.Equal(text, await OpenAsync(body));
        foreach (int index in new[] { 0, 33, 41, body.Length / 2, body.Length - 1 })
        {
            byte[] changed = [.. body];
            changed[index] ^= 1;
            Assert.Null(await OpenAsync(changed));
        }
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(56, 0)]
    [InlineData(57, 3)]
    [InlineData(57, 2)]
    public async Task What_is_no_such_body_is_not_opened(int size, byte algorithm)
    {
        byte[] body = new byte[size];
        if (size > 32)
        {
            body[32] = algorithm;
        }

        Assert.Null(await OpenAsync(body));
    }

    private static Task<byte[]?> OpenAsync(byte[] body) => SealedBody.OpenAsync(body, Secret, TestContext.Current.CancellationToken);
}
