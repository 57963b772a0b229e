using System.Text;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The fast scan of a row may give up, but whatever it accepts it reads as Utf8JsonReader does.</summary>
public sealed class JsonScanTests
{
    private static readonly string[] Words =
        [.. "\" \\ \\u00 \n \t \0 { } [ ] , : - + . 0 00 e E9 e400 9007199254740993 /**/ true null \u00e9".Split(' '), " "];

    [Theory]
    [InlineData("""{"a":0,"b":-0.5,"c":999999999999999,"d":true,"e":false,"f":null,"g":10.25}""")]
    [InlineData("""{ "a key of more than sixteen bytes" : "and a text that is just as long" , "b":"", "c":"x"} {"next":1}""")]
    [InlineData("""{"a":"x\n\"","b":{"k":["\"",1]},"c":[{}],"d":1e5,"e":-9007199254740993,"f":99999999999999999999}""")]
    public void A_damaged_row_is_left_to_the_reader_or_has_the_same_members(string sample) => Mutations.Run(
        Encoding.UTF8.GetBytes(sample),
        json =>
        {
            if (!IsScannedAsRead(json))
            {
                throw new NotSupportedException();
            }
        },
        failure => failure is NotSupportedException,
        Words);

    [Theory]
    [InlineData(63, true)]
    [InlineData(64, false)]
    public void A_value_is_as_deep_as_the_reader_allows(int depth, bool isScanned) =>
        Assert.Equal(isScanned, IsScannedAsRead(Encoding.UTF8.GetBytes($"{{\"a\":{new string('[', depth)}{new string(']', depth)}}}")));

    [Theory]
    [InlineData(TableLimits.Columns + 2, true)]
    [InlineData(TableLimits.Columns + 3, false)]
    public void A_row_with_too_many_members_is_left_to_the_reader(int count, bool isScanned) =>
        Assert.Equal(isScanned, IsScannedAsRead(Encoding.UTF8.GetBytes($"{{{string.Join(',', Enumerable.Repeat("\"a\":1", count))}}}")));

    private static bool IsScannedAsRead(byte[] json)
    {
        JsonMembers scanned = new(), read = new();
        int length = scanned.TryScan(json);
        if (length > 0)
        {
            Utf8JsonReader reader = new(json, isFinalBlock: false, default);
            Assert.True(reader.Read() && reader.TokenType == JsonTokenType.StartObject && read.TryRead(ref reader));
            Assert.Equal((reader.BytesConsumed, read.IsCut), (length, scanned.IsCut));
            Assert.Equal(read.Items.ToArray(), scanned.Items.ToArray().Select(member => member with { IsChecked = false }));
            Assert.DoesNotContain(scanned.Items.ToArray(), member => member.IsChecked && member.ValueIn(json).Contains((byte)'\\'));
        }

        return length > 0;
    }
}
