namespace Cairn.TablesApi.Configuration;

/// <summary>One thing that an operator can set for tables, with all its names.</summary>
/// <param name="Name">The name after CAIRN_; the flag is the same in lower case with dashes. Null: it has only MinIODB's names.</param>
/// <param name="ValueName">What stands for the value in help texts.</param>
/// <param name="Description">One or two sentences for the user.</param>
/// <param name="Accepted">The accepted values, as they complete "accepted: ...".</param>
internal sealed record ServiceSetting(string? Name, string ValueName, string Description, string Accepted)
{
    public const string ForeignPrefix = "MINIODB_";

    public string? Default { get; init; }

    /// <summary>Paths in the YAML file. The first one also gives the name of the MINIODB_ variable.</summary>
    public IReadOnlyList<string> YamlKeys { get; init; } = [];

    /// <summary>MinIODB's variable without a prefix. Only cairn tables reads it: beside a store, such a name is somebody else's.</summary>
    public string? PlainVariable { get; init; }

    /// <summary>Secrets have no flag, because every process on the machine can read a command line.</summary>
    public bool IsSecret { get; init; }

    /// <summary>It decides who gets in, so a name that is close to it stops the start.</summary>
    public bool IsProtection { get; init; }

    /// <summary>It is about the whole process, and cairn server has its own setting for it.</summary>
    public bool IsOfProcess { get; init; }

    public string? OwnVariable => Name is null ? null : "CAIRN_" + Name;

    public string? ForeignVariable => YamlKeys.Count == 0 ? null : ForeignPrefix + YamlKeys[0].Replace('.', '_').ToUpperInvariant();

    public string? Flag => Name is null || IsSecret ? null : "--" + Name.ToLowerInvariant().Replace('_', '-');

    /// <summary>The variables that hold the value; the first one that is set counts.</summary>
    public IEnumerable<string> Variables(bool isOwnProcess) =>
        new[] { OwnVariable, ForeignVariable, isOwnProcess ? PlainVariable : null }.OfType<string>();

    /// <summary>The variables that name a file with the value.</summary>
    public IEnumerable<string> FileVariables => IsSecret ? Variables(isOwnProcess: false).Select(name => name + "_FILE") : [];
}
