using System.Runtime.InteropServices;

namespace Cairn.Sql.Execution;

/// <summary>Changes which function a loaded library calls for a name that it imports.</summary>
/// <remarks>See: the chapter "Dynamic Linking" of the ELF specification, and link_map in link.h. Only 64-bit ELF is supported.</remarks>
internal static unsafe partial class ImportTable
{
    // The tags of the dynamic section.
    private const long CallRelocationBytes = 2;
    private const long Strings = 5;
    private const long Symbols = 6;
    private const long Relocations = 7;
    private const long RelocationBytes = 8;
    private const long CallRelocations = 23;

    // The size of both Elf64_Sym and Elf64_Rela.
    private const int EntryBytes = 24;

    /// <returns>False if the library imports none of the names, or its table cannot be changed.</returns>
    public static bool TryReplace(nint library, string[] names, nint function)
    {
        const int LinkMap = 2;
        nint* map = null;
        if (dlinfo(library, LinkMap, &map) != 0)
        {
            return false;
        }

        nint origin = map[0];
        Dictionary<long, nint> tags = [];
        for (nint* entry = (nint*)map[2]; entry[0] != 0; entry += 2)
        {
            tags[entry[0]] = entry[1];
        }

        // Some loaders add the origin to the addresses of the dynamic section, and others do not.
        nint Locate(long tag) => tags[tag] < origin ? origin + tags[tag] : tags[tag];
        int replaced = 0;
        foreach ((long table, long size) in new[] { (CallRelocations, CallRelocationBytes), (Relocations, RelocationBytes) })
        {
            for (nint offset = 0; tags.ContainsKey(table) && offset < tags[size]; offset += EntryBytes)
            {
                nint* relocation = (nint*)(Locate(table) + offset);
                nint symbol = relocation[1] >>> 32;
                if (symbol != 0
                    && names.Contains(Marshal.PtrToStringUTF8(Locate(Strings) + *(int*)(Locate(Symbols) + (symbol * EntryBytes)))))
                {
                    replaced += TryWrite((nint*)(origin + relocation[0]), function) ? 1 : 0;
                }
            }
        }

        return replaced > 0;
    }

    private static bool TryWrite(nint* slot, nint function)
    {
        const int ReadAndWrite = 3;
        if (mprotect((nint)slot & ~(nint)(Environment.SystemPageSize - 1), Environment.SystemPageSize, ReadAndWrite) != 0)
        {
            return false;
        }

        *slot = function;
        return true;
    }

    // The C library has this function only from version 2.34 on, and keeps libdl for older programs.
    [LibraryImport("libdl.so.2")]
    private static partial int dlinfo(nint handle, int request, nint** result);

    [LibraryImport("libc")]
    private static partial int mprotect(nint address, nint length, int protection);
}
