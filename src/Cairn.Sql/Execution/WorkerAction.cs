namespace Cairn.Sql.Execution;

internal enum WorkerAction
{
    /// <summary>Runs statements of ours. The answer has the texts of the first column.</summary>
    Run,

    /// <summary>Runs one statement of ours that writes a table.</summary>
    Copy,

    /// <summary>Writes the rows of a SELECT of ours to the output file. The request must list their columns.</summary>
    WriteParquet,

    /// <summary>Runs a checked SELECT and writes its result to the output file.</summary>
    Query,

    /// <summary>Writes the plan of a checked SELECT to the output file.</summary>
    Explain,

    /// <summary>Returns the columns and the parameter types of a checked SELECT without running it.</summary>
    Describe,

    /// <summary>Translates a checked SELECT of the PostgreSQL port. The request and the response are JSON texts.</summary>
    Translate,

    /// <summary>Makes the worker read placeholders on demand. The answer has a text if that works.</summary>
    RedirectReads,

    /// <summary>Runs a SELECT of ours, and writes each row to the output file as a KeyEntry.</summary>
    ListKeys,
}
