using System.Text;
using System.Text.Json;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The expected texts and error codes are those of PostgreSQL.</summary>
public sealed class PostgresValueTests
{
    private const string Instant = "TIMESTAMP WITH TIME ZONE";

    [Theory]
    [InlineData("BOOLEAN", " Of ", "false")]
    [InlineData("SMALLINT", " +007", "7")]
    [InlineData("DOUBLE", "-inf", "-Infinity")]
    [InlineData("DECIMAL", "1.20E-7", "0.000000120")]
    [InlineData("DECIMAL(4,2)", "-9.995", "-10.00")]
    [InlineData("DECIMAL(4,2)", "5e-10", "0.00")]
    [InlineData("DATE", "1/8/1999 23:00 -05", "1999-01-08")]
    [InlineData("DATE", "0044-03-15 BC", "0044-03-15 (BC)")]
    [InlineData("TIME", "11:59:60 pm", "24:00:00")]
    [InlineData("TIMESTAMP", "2024-12-31T23:59:59.9999996+05", "2025-01-01 00:00:00")]
    [InlineData(Instant, "2024-07-02 03:00 BST", "2024-07-02 02:00:00+00")]
    [InlineData(Instant, "0001-01-01 00:00:00+0130", "0001-12-31 (BC) 22:30:00+00")]
    [InlineData(Instant, "20240702 3:00", "2024-07-02 03:00:00")]
    [InlineData("INTERVAL", "@ 1.5 mons 2 03:00 ago", "-1 months -17 days -10800000000 microseconds")]
    [InlineData("INTERVAL", "P1Y2M3DT0.5S", "14 months 3 days 500000 microseconds")]
    [InlineData("UUID", "{A0EEBC99-9C0B4EF8-BB6D6BB9-BD380A11}", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11")]
    [InlineData("BLOB", @"\x41 ff", "41FF")]
    [InlineData("BLOB", @"é\\\001", "C3A95C01")]
    [InlineData("VARCHAR[]", @"{ a b ,null,""NULL"",c\,}", """["a b",null,"NULL","c,"]""")]
    public void A_text_is_read_as_in_PostgreSQL_also_after_damage(string type, string text, string expected)
    {
        Assert.Equal(expected, PostgresInput.Read(type, text));
        Mutations.Run(
            Encoding.UTF8.GetBytes(text),
            bytes => PostgresInput.Read(type, Encoding.UTF8.GetString(bytes)),
            failure => failure is TableException,
            "9", "99999999999", "e", "-", ":", ".", " ", "\\", "\0", "٣", "e999999999999");
    }

    [Theory]
    [InlineData("INTEGER", "5.6", "22P02")]
    [InlineData("SMALLINT", "32768", "22003")]
    [InlineData("FLOAT", "1e39", "22003")]
    [InlineData("DOUBLE", "1e-999", "22003")]
    [InlineData("DECIMAL(4,2)", "99.995", "22003")]
    [InlineData("DATE", "2023-02-29", "22008")]
    [InlineData("DATE", "2024-01-01xyz", "22007")]
    [InlineData(Instant, "2024-01-01 00:00+16", "22009")]
    [InlineData("INTERVAL", "3000000000 days", "22015")]
    [InlineData("BLOB", @"\x4", "22023")]
    [InlineData("JSON", "[1,]", "22P02")]
    [InlineData("INTEGER[]", "{1,,2}", "22P02")]
    public void An_invalid_text_has_the_error_code_of_PostgreSQL(string type, string text, string state) =>
        Assert.Equal(state, SqlStates.Of(Assert.Throws<TableException>(() => PostgresInput.Read(type, text))));

    [Theory]
    [InlineData("DOUBLE", "1000000000000000.0", "1e+15")]
    [InlineData("DOUBLE", "-0", "-0")]
    [InlineData("FLOAT", "1234567", "1.234567e+06")]
    [InlineData("FLOAT[]", "[0.10000000149011612,0.0001]", "{0.1,0.0001}")]
    [InlineData("DOUBLE[]", "'[NaN,null,1e-05]'", "{NaN,NULL,1e-05}")]
    [InlineData("DECIMAL(15,8)[]", "[1.1,1e-8]", "{1.10000000,0.00000001}")]
    [InlineData("DECIMAL", "'NaN'", "NaN")]
    [InlineData("DATE", "'0044-03-15 (BC)'", "0044-03-15 BC")]
    [InlineData("TIMESTAMP", "'12000-01-01T00:00:00.5'", "12000-01-01 00:00:00.5")]
    [InlineData(Instant, "'-43-03-15T01:00:00Z'", "0044-03-15 01:00:00+00 BC")]
    [InlineData("TIME WITH TIME ZONE", "'10:00:00-03:30'", "10:00:00-03:30")]
    [InlineData("INTERVAL", "'-1 year -1 month 1 day -01:00:00'", "-1 years -1 mons +1 day -01:00:00")]
    [InlineData("BLOB[]", @"['\\x00a']", """{"\\x0061"}""")]
    public void A_cell_has_the_text_of_PostgreSQL_and_survives_the_binary_format(string type, string json, string expected)
    {
        TextValues values = new(type, null);
        Assert.Equal(expected, values.Format(JsonElement.Parse(json.Replace('\'', '"'))));
        string decoded = BinaryValues.Decode(values.Type, new(BinaryValues.Encode(values.Type, expected, new FieldWriter()).Written));
        Assert.Equal(
            BinaryValues.Encode(values.Type, expected, new()).Written.ToArray(),
            BinaryValues.Encode(values.Type, decoded, new()).Written.ToArray());
    }

    [Fact]
    public void A_timestamp_is_shown_in_the_zone_of_the_session() => Assert.Equal(
        "2023-12-31 20:30:00.5-03:30", new TextValues(Instant, _ => -12_600).Format(JsonElement.Parse("\"2024-01-01T00:00:00.5Z\"")));

    [Fact]
    public void Every_condition_has_an_error_code() => Assert.All(
        Enum.GetValues<SqlCondition>().Where(condition => condition != SqlCondition.None),
        condition => Assert.NotEqual(SqlState.InvalidStatement, SqlStates.Of(TableException.Invalid(condition, ""))));
}
