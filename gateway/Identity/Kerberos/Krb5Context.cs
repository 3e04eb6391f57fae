using System.Runtime.InteropServices;
using System.Text;

namespace Gateway.Identity.Kerberos;

/// <summary>A context of the library that ignores /etc/krb5.conf, and the objects made in it. One thread at a time.</summary>
internal sealed unsafe class Krb5Context : IDisposable
{
    private readonly Stack<(nint Value, Action<nint, nint> Free)> _owned = [];

    // Only AES, so that a false KDC gets nothing that is encrypted with a weak key of a password.
    // The library shares parsed files by their paths. So this one keeps its path for as long as the context lives.
    private readonly MemoryFile _settings = new("""
        [libdefaults]
        permitted_enctypes = aes
        canonicalize = true
        kdc_timesync = 0
        dns_lookup_kdc = false
        dns_lookup_realm = false

        """u8);

    public Krb5Context()
    {
        nint context = 0;
        var code = (int)Krb5Api.OpenProfile(_settings.Path, out var profile);
        if (code == 0)
        {
            code = Krb5Api.CreateContext(profile, 0, out context);
            Krb5Api.ReleaseProfile(profile);
        }

        if (code != 0) _settings.Dispose();
        Check(code);
        Handle = context;
    }

    public nint Handle { get; private set; }

    /// <exception cref="KerberosException">The code is not 0.</exception>
    public void Check(int code)
    {
        if (code == 0) return;

        var message = Krb5Api.GetMessage(Handle, code);
        var text = Marshal.PtrToStringUTF8(message) ?? $"Kerberos error {code}";
        Krb5Api.FreeMessage(Handle, message);
        throw new KerberosException((long)code - GssException.FirstKerberosError, text);
    }

    /// <summary>Checks the code of the call that has made an object, and frees the object with the context.</summary>
    public nint Own(int code, nint value, Action<nint, nint> free)
    {
        Check(code);
        _owned.Push((value, free));
        return value;
    }

    public nint Parse(string principal) => Own(Krb5Api.ParseName(Handle, principal, out var name), name, Krb5Api.FreeName);

    /// <summary>The string-to-key function of RFC 3961. It takes some milliseconds.</summary>
    public byte[] DeriveKey(int type, string password, string salt)
    {
        var (first, second) = (Encoding.UTF8.GetBytes(password), Encoding.UTF8.GetBytes(salt));
        fixed (byte* text = first, salted = second)
        {
            Check(Krb5Api.DeriveKey(Handle, type, new(0, first.Length, (nint)text), new(0, second.Length, (nint)salted), out var key));
            var bytes = new Krb5Api.Bytes(0, key.Length, key.Value).ToArray();
            Krb5Api.FreeKey(Handle, ref key);
            return bytes;
        }
    }

    public void Dispose()
    {
        while (_owned.TryPop(out var owned)) owned.Free(Handle, owned.Value);
        Krb5Api.FreeContext(Handle);
        Handle = 0;
        _settings.Dispose();
    }
}
