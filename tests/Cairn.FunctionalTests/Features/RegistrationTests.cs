using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Keeps the model of all features complete as the product grows.</summary>
public sealed class RegistrationTests
{
    [Fact]
    public void Whatever_can_write_or_delete_is_registered_with_the_model()
    {
        string[] missing = [.. ProductTables.ListWriters().Except(ProductTables.Registered)];
        Assert.True(missing.Length == 0, $"{ProductTables.Remedy}: {string.Join(", ", missing)}");
    }

    [Fact]
    public void Every_registered_name_exists_and_is_either_modeled_or_not()
    {
        Assert.Empty(ProductTables.Registered.Except(ProductTables.ListWriters()));
        Assert.Distinct(ProductTables.Registered);
    }
}
