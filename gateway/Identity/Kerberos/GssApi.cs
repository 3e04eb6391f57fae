using System.Runtime.InteropServices;

namespace Gateway.Identity.Kerberos;

/// <summary>The functions of MIT's GSS-API library (RFC 2744, and its extensions). It is loaded at the first call.</summary>
internal static unsafe partial class GssApi
{
    public const string Library = "libgssapi_krb5.so.2";

    public const string Missing = $"Kerberos needs {Library}: install the package libgssapi-krb5-2, or krb5-libs";

    public static bool IsInstalled => field = field || NativeLibrary.TryLoad(Library, out _);

    [LibraryImport(Library, EntryPoint = "gss_acquire_cred_from")]
    public static partial uint AcquireCredential(
        out int minor, nint name, uint seconds, in GssBuffer mechanisms, int usage, in GssCounted store, out nint credential,
        nint actualMechanisms, nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_release_cred")]
    public static partial uint ReleaseCredential(out int minor, ref nint credential);

    [LibraryImport(Library, EntryPoint = "gss_accept_sec_context")]
    public static partial uint Accept(
        out int minor, ref nint context, GssCredential credential, in GssBuffer input, nint bindings, out nint client, nint mechanism,
        out GssBuffer output, nint flags, out uint seconds, nint delegated);

    [LibraryImport(Library, EntryPoint = "gss_init_sec_context")]
    public static partial uint Initiate(
        out int minor, GssCredential credential, ref nint context, nint target, in GssCounted mechanism, uint flags, uint seconds,
        nint bindings, in GssBuffer input, nint actualMechanism, out GssBuffer output, nint actualFlags, nint actualSeconds);

    [LibraryImport(Library, EntryPoint = "gss_delete_sec_context")]
    public static partial uint DeleteContext(out int minor, ref nint context, nint output);

    [LibraryImport(Library, EntryPoint = "gss_export_sec_context")]
    public static partial uint ExportContext(out int minor, ref nint context, out GssBuffer token);

    [LibraryImport(Library, EntryPoint = "gss_import_sec_context")]
    public static partial uint ImportContext(out int minor, in GssBuffer token, out nint context);

    [LibraryImport(Library, EntryPoint = "gss_krb5_export_lucid_sec_context")]
    public static partial uint ExportLucid(out int minor, ref nint context, uint version, out uint* lucid);

    [LibraryImport(Library, EntryPoint = "gss_krb5_free_lucid_sec_context")]
    public static partial uint ReleaseLucid(out int minor, uint* lucid);

    [LibraryImport(Library, EntryPoint = "gss_inquire_sec_context_by_oid")]
    public static partial uint Inquire(out int minor, nint context, in GssCounted identifier, out GssBuffer* set);

    [LibraryImport(Library, EntryPoint = "gss_release_buffer_set")]
    public static partial uint ReleaseBuffers(out int minor, ref GssBuffer* set);

    [LibraryImport(Library, EntryPoint = "gss_release_buffer")]
    public static partial uint ReleaseBuffer(out int minor, ref GssBuffer buffer);

    [LibraryImport(Library, EntryPoint = "gss_import_name")]
    public static partial uint ImportName(out int minor, in GssBuffer text, nint type, out nint name);

    [LibraryImport(Library, EntryPoint = "gss_display_name")]
    public static partial uint DisplayName(out int minor, nint name, out GssBuffer text, nint type);

    [LibraryImport(Library, EntryPoint = "gss_get_name_attribute")]
    public static partial uint GetAttribute(
        out int minor, nint name, in GssBuffer attribute, out int authenticated, out int complete, out GssBuffer value, nint shown,
        ref int more);

    [LibraryImport(Library, EntryPoint = "gss_release_name")]
    public static partial uint ReleaseName(out int minor, ref nint name);

    [LibraryImport(Library, EntryPoint = "gss_get_mic")]
    public static partial uint GetMic(out int minor, nint context, uint quality, in GssBuffer message, out GssBuffer mic);

    [LibraryImport(Library, EntryPoint = "gss_verify_mic")]
    public static partial uint VerifyMic(out int minor, nint context, in GssBuffer message, in GssBuffer mic, nint quality);

    [LibraryImport(Library, EntryPoint = "gss_wrap")]
    public static partial uint Wrap(
        out int minor, nint context, int encrypts, uint quality, in GssBuffer input, nint encrypted, out GssBuffer output);

    [LibraryImport(Library, EntryPoint = "gss_unwrap")]
    public static partial uint Unwrap(
        out int minor, nint context, in GssBuffer input, out GssBuffer output, out int encrypted, nint quality);

    [LibraryImport(Library, EntryPoint = "gss_display_status")]
    public static partial uint DisplayStatus(out int minor, uint status, int type, nint mechanism, ref uint more, out GssBuffer text);
}
