using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Cairn.Analyzers;

/// <summary>Turns the compiler's hidden note about an unnecessary using directive into a warning.</summary>
/// <remarks>
/// Purpose: the SDK's rule IDE0005 does the same, but it comes only together with all analyzers of style. Those run
/// even if their rules are off, and take a third of the compiler's time.
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class UnusedUsingAnalyzer : DiagnosticAnalyzer
{
    private const string CompilerNote = "CS8019";

    private static readonly DiagnosticDescriptor Rule = new(
        "USING001",
        "Unnecessary using directive",
        "Remove this using directive, because nothing needs it",
        "Style",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.EnableConcurrentExecution();
        context.RegisterSemanticModelAction(Analyze);
    }

    private static void Analyze(SemanticModelAnalysisContext file)
    {
        foreach (Diagnostic note in file.SemanticModel.GetDiagnostics(cancellationToken: file.CancellationToken))
        {
            if (note.Id == CompilerNote)
            {
                file.ReportDiagnostic(Diagnostic.Create(Rule, note.Location));
            }
        }
    }
}
