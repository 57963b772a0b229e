using System.Text.Json;
using Cairn.Cli.Sql;
using Cairn.Client.Sql;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class SqlTextTests
{
    [Fact]
    public void Semicolons_in_texts_names_and_comments_end_no_statement()
    {
        (List<string> ended, string open) = SqlScript.Split("select ';', \"a;\" /* /**/ ; */;; -- ;\nselect $$;$$; select 'open;");
        Assert.Equal(["select ';', \"a;\" /* /**/ ; */", "select $$;$$"], ended);
        Assert.Equal("select 'open;", open);
    }

    [Fact]
    public void A_table_fits_its_width_keeps_numbers_whole_and_cannot_steer_the_terminal()
    {
        StringWriter output = new();
        JsonElement row = JsonElement.Parse("""{"a":"\u001b[2J and a long text","n":12345678901234567890,"c":"left out"}""");
        Assert.Equal(1, ResultTable.Write(output, ["a", "n", "c"], [row], 36));
        Assert.Equal(@"\u{1b}[2J and…  12345678901234567890", output.ToString().Split('\n')[2]);
    }
}
