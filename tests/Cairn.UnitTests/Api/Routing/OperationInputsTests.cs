using Cairn.Http.Xml;
using Cairn.S3.Requests;
using Cairn.S3.Routing;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Api.Routing;

/// <summary>
/// Method: AWS's public model of the API says what each operation can be sent (s3-inputs.txt). Whatever is built must have
/// an answer to each name in it: heeded, ignored for a reason, or refused.
/// </summary>
public sealed class OperationInputsTests
{
    private static readonly string[][] Model =
    [
        .. Repository.Read("tests/Cairn.UnitTests/Api/Routing/s3-inputs.txt")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ')),
    ];

    private static IEnumerable<OperationRow> Built => OperationTable.Rows.Where(row => row.Handler is not null);

    [Theory]
    [InlineData("headers")]
    [InlineData("parameters")]
    public void Every_header_and_parameter_of_the_model_has_an_answer(string kind)
    {
        string[] unknown =
        [
            .. from line in Model
               where line[1] == kind
               join row in Built on line[0] equals row.Name
               from name in line[2..]
               where !OperationTable.InputsOf(row).Knows(name)
               select $"{row.Name} {name}",
        ];
        Assert.Empty(unknown);
    }

    [Fact]
    public void Every_element_of_the_model_has_an_answer()
    {
        string[] unknown =
        [
            .. from line in Model
               where line[1] == "elements"
               join row in Built on line[0] equals row.Name
               from path in line[2..]
               where !IsKnown(path.Split('/'))
               select $"{row.Name} {path}",
        ];
        Assert.Empty(unknown);
    }

    [Fact]
    public void Model_and_table_speak_of_the_same_operations() =>
        Assert.InRange(Model.Select(line => line[0]).Distinct().Count(name => Built.Any(row => row.Name == name)), 34, 200);

    private static bool IsKnown(string[] path)
    {
        DocumentShape? shape = DocumentShapes.ByRoot.GetValueOrDefault(path[0]);
        foreach (string name in path.Skip(1))
        {
            if (shape?.Refusal is not null)
            {
                return true;
            }

            shape = shape?.Children.SingleOrDefault(child => child.Name == name);
        }

        return shape is not null;
    }
}
