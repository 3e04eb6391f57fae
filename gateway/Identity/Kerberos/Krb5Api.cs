using System.Runtime.InteropServices;

namespace Gateway.Identity.Kerberos;

/// <summary>The functions of MIT's krb5.h that get tickets and derive keys. None of them uses the network.</summary>
internal static unsafe partial class Krb5Api
{
    private const string Library = "libkrb5.so.3";

    [LibraryImport(Library, EntryPoint = "profile_init_path", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint OpenProfile(string path, out nint profile);

    [LibraryImport(Library, EntryPoint = "profile_release")]
    public static partial void ReleaseProfile(nint profile);

    [LibraryImport(Library, EntryPoint = "krb5_init_context_profile")]
    public static partial int CreateContext(nint profile, int flags, out nint context);

    [LibraryImport(Library, EntryPoint = "krb5_free_context")]
    public static partial void FreeContext(nint context);

    [LibraryImport(Library, EntryPoint = "krb5_get_error_message")]
    public static partial nint GetMessage(nint context, int code);

    [LibraryImport(Library, EntryPoint = "krb5_free_error_message")]
    public static partial void FreeMessage(nint context, nint message);

    [LibraryImport(Library, EntryPoint = "krb5_parse_name", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int ParseName(nint context, string name, out nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_free_principal")]
    public static partial void FreeName(nint context, nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_cc_resolve", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenCache(nint context, string name, out nint cache);

    [LibraryImport(Library, EntryPoint = "krb5_cc_get_principal")]
    public static partial int GetOwner(nint context, nint cache, out nint principal);

    [LibraryImport(Library, EntryPoint = "krb5_cc_destroy")]
    public static partial void DestroyCache(nint context, nint cache);

    [LibraryImport(Library, EntryPoint = "krb5_kt_resolve", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int OpenKeytab(nint context, string name, out nint keytab);

    [LibraryImport(Library, EntryPoint = "krb5_kt_close")]
    public static partial void CloseKeytab(nint context, nint keytab);

    [LibraryImport(Library, EntryPoint = "krb5_get_init_creds_opt_alloc")]
    public static partial int CreateOptions(nint context, out nint options);

    [LibraryImport(Library, EntryPoint = "krb5_get_init_creds_opt_set_out_ccache")]
    public static partial int SetCache(nint context, nint options, nint cache);

    [LibraryImport(Library, EntryPoint = "krb5_get_init_creds_opt_free")]
    public static partial void FreeOptions(nint context, nint options);

    [LibraryImport(Library, EntryPoint = "krb5_init_creds_init")]
    public static partial int BeginLogon(nint context, nint client, nint prompter, nint state, int start, nint options, out nint logon);

    [LibraryImport(Library, EntryPoint = "krb5_init_creds_set_password", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int SetPassword(nint context, nint logon, string password);

    [LibraryImport(Library, EntryPoint = "krb5_init_creds_set_keytab")]
    public static partial int SetKeytab(nint context, nint logon, nint keytab);

    [LibraryImport(Library, EntryPoint = "krb5_init_creds_step")]
    public static partial int StepLogon(nint context, nint logon, in Bytes reply, ref Bytes request, ref Bytes realm, out uint flags);

    [LibraryImport(Library, EntryPoint = "krb5_init_creds_free")]
    public static partial void FreeLogon(nint context, nint logon);

    [LibraryImport(Library, EntryPoint = "krb5_tkt_creds_init")]
    public static partial int BeginTicket(nint context, nint cache, ReadOnlySpan<nint> wanted, int options, out nint ticket);

    [LibraryImport(Library, EntryPoint = "krb5_tkt_creds_step")]
    public static partial int StepTicket(nint context, nint ticket, in Bytes reply, ref Bytes request, ref Bytes realm, out uint flags);

    [LibraryImport(Library, EntryPoint = "krb5_tkt_creds_free")]
    public static partial void FreeTicket(nint context, nint ticket);

    [LibraryImport(Library, EntryPoint = "krb5_free_data_contents")]
    public static partial void FreeBytes(nint context, ref Bytes bytes);

    [LibraryImport("libk5crypto.so.3", EntryPoint = "krb5_c_string_to_key")]
    public static partial int DeriveKey(nint context, int type, in Bytes password, in Bytes salt, out KeyBlock key);

    [LibraryImport(Library, EntryPoint = "krb5_free_keyblock_contents")]
    public static partial void FreeKey(nint context, ref KeyBlock key);

    /// <summary>krb5_data</summary>
    internal readonly record struct Bytes(int Magic, int Length, nint Value)
    {
        public byte[] ToArray() => new ReadOnlySpan<byte>((void*)Value, Length).ToArray();
    }

    /// <summary>krb5_keyblock</summary>
    internal readonly record struct KeyBlock(int Magic, int Type, int Length, nint Value);
}
