using Cairn.Tables.Catalog;

namespace Cairn.Tables.Syntax;

/// <summary>A statement that consists of simpler ones. It needs the permissions of all its parts.</summary>
internal abstract record CompoundCommand(IReadOnlyList<Command> Parts) : Command
{
    /// <summary>A DROP with several names or an option. All parts drop the same kind of thing.</summary>
    public sealed record DropList(IReadOnlyList<Command> Parts, bool Cascades) : CompoundCommand(Parts)
    {
        /// <summary>The statement says RESTRICT, so it fails if other views depend on what it drops.</summary>
        public bool Restricts { get; init; }
    }

    /// <summary>An ALTER that does nothing if neither a table nor a view has the name.</summary>
    public sealed record AlterIfExists(TableName Name, Command Alter) : CompoundCommand([Alter]);

    /// <summary>A rename that must not apply to a table.</summary>
    public sealed record AlterView(Command.RenameTable Rename) : CompoundCommand([Rename]);
}
