using System.Runtime.InteropServices;

namespace Cairn.Security.Ldap;

/// <summary>The system's LDAP library, and what holds for all its connections.</summary>
/// <remarks>
/// Purpose: .NET talks to directories through libldap, and passes on neither time limits nor how certificates are checked. Both
/// are set here for the whole process, over what configuration files of the machine say.
/// Concurrency: any thread; new connections take the newest settings.
/// </remarks>
internal static class LdapLibrary
{
    public const string Missing =
        "LDAP sign-in requires libldap, which is not installed. Install it and restart the node. On Debian 12 and Ubuntu 22.04, run "
        + "apt-get install libldap-2.5-0 (libldap2 on later releases). On Fedora and related systems, run dnf install openldap.";

    /// <summary>For one step: to connect, or to get an answer. The library applies it to everything but searches and TLS.</summary>
    private static readonly TimeSpan StepTime = TimeSpan.FromSeconds(5);

    /// <summary>Those that System.DirectoryServices.Protocols tries, in its order.</summary>
    private static readonly string[] Names = ["libldap.so.2", "libldap-2.6.so.0", "libldap-2.5.so.0", "libldap-2.4.so.2"];

    /// <summary>Where distributions keep the authorities that they trust.</summary>
    private static readonly string[] SystemAuthorities =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"];

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int SetNumber(nint connection, int option, in int value);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int SetTime(nint connection, int option, in NativeTime value);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int SetText(nint connection, int option, nint value);

    /// <summary>Prepares the library for a directory.</summary>
    /// <returns>Why it cannot be used, or null.</returns>
    public static string? Prepare(LdapOptions options)
    {
        nint library = 0;
        if (!Names.Any(name => NativeLibrary.TryLoad(name, out library)))
        {
            return Missing;
        }

        nint set = NativeLibrary.GetExport(library, "ldap_set_option");
        SetNumber setNumber = Marshal.GetDelegateForFunctionPointer<SetNumber>(set);
        SetTime setTime = Marshal.GetDelegateForFunctionPointer<SetTime>(set);
        var limit = new NativeTime((nint)StepTime.TotalSeconds, 0);
        // A directory whose machine has gone says nothing any more: 10 s of silence, then 3 questions with 5 s between.
        bool isSet = setTime(0, Option.NetworkTimeout, limit) == 0
            & setTime(0, Option.Timeout, limit) == 0
            & setNumber(0, Option.KeepAliveIdle, 10) == 0
            & setNumber(0, Option.KeepAliveProbes, 3) == 0
            & setNumber(0, Option.KeepAliveInterval, 5) == 0;
        if (options.Protection != LdapProtection.None)
        {
            isSet &= setNumber(0, Option.RequireCertificate, options.IsCertificateChecked ? Option.Demand : Option.Never) == 0
                & setNumber(0, Option.LeastProtocol, Option.Tls12) == 0;
            if ((options.AuthoritiesFile ?? SystemAuthorities.FirstOrDefault(File.Exists)) is { } authorities)
            {
                nint text = Marshal.StringToCoTaskMemUTF8(authorities);
                isSet &= Marshal.GetDelegateForFunctionPointer<SetText>(set)(0, Option.AuthoritiesFile, text) == 0;
                Marshal.FreeCoTaskMem(text);
            }

            // Last: it reads the files.
            isSet &= setNumber(0, Option.NewTlsContext, 0) == 0;
        }

        return isSet ? null
            : options.AuthoritiesFile is { } file ? $"libldap rejected its settings. Check that {file} contains PEM certificates."
            : "libldap rejected its settings. It may have been built without TLS.";
    }

    /// <summary>A <c>timeval</c>.</summary>
    private readonly record struct NativeTime(nint Seconds, nint Microseconds);

    /// <summary>From ldap.h.</summary>
    private static class Option
    {
        public const int Timeout = 0x5002;
        public const int NetworkTimeout = 0x5005;
        public const int AuthoritiesFile = 0x6002;
        public const int RequireCertificate = 0x6006;
        public const int LeastProtocol = 0x6007;
        public const int NewTlsContext = 0x600f;
        public const int KeepAliveIdle = 0x6300;
        public const int KeepAliveProbes = 0x6301;
        public const int KeepAliveInterval = 0x6302;

        public const int Never = 0;
        public const int Demand = 2;

        /// <summary>Of TLS 1.2: major and minor number as on the wire.</summary>
        public const int Tls12 = (3 << 8) + 3;
    }
}
