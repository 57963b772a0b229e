using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;

namespace Cairn.Objects.Multipart;

/// <summary>The registers from which a completion plans its version. They are read at the same time.</summary>
/// <param name="Upload">The upload.</param>
/// <param name="Parts">All of its parts.</param>
/// <param name="Object">The register of the object that the upload is to become.</param>
internal sealed record CompletionInputs(HeldUpload Upload, ObjectResult<List<HeldPart>> Parts, ObjectResult<ResolvedRegister> Object);
