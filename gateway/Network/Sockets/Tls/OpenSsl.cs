using System.Runtime.InteropServices;

namespace Gateway.Network.Sockets.Tls;

/// <summary>The functions of OpenSSL 3, which the runtime uses too. ADR 50 says why SslStream will not do.</summary>
internal static unsafe partial class OpenSsl
{
    public const string Missing = $"NFS over TLS needs {Ssl}: install OpenSSL 3";

    private const string Ssl = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";

    public static bool IsInstalled => field = field || NativeLibrary.TryLoad(Ssl, out _);

    /// <summary>Takes the reason of the call that has just failed on this thread.</summary>
    public static IOException TakeFailure()
    {
        var reason = Marshal.PtrToStringUTF8(DescribeError(PeekError()));
        ClearErrors();
        return new IOException(reason ?? "OpenSSL has failed");
    }

    public static void Require(bool hasSucceeded)
    {
        if (!hasSucceeded) throw TakeFailure();
    }

    [LibraryImport(Ssl, EntryPoint = "TLS_server_method")]
    public static partial nint ServerMethod();

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_new")]
    public static partial TlsIdentity NewContext(nint method);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_free")]
    public static partial void FreeContext(nint context);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_ctrl")]
    public static partial nint Control(TlsIdentity context, int command, nint number, nint pointer);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_set_num_tickets")]
    public static partial int SetTickets(TlsIdentity context, nuint count);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_use_certificate_chain_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int UseChain(TlsIdentity context, string file);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_use_PrivateKey_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int UseKey(TlsIdentity context, string file, int type);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_load_verify_file", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Trust(TlsIdentity context, string file);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_set_verify")]
    public static partial void SetVerify(TlsIdentity context, int mode, nint callback);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_get0_param")]
    public static partial nint GetVerifyParameters(TlsIdentity context);

    [LibraryImport(Ssl, EntryPoint = "SSL_CTX_set_alpn_select_cb")]
    public static partial void SetProtocolChoice(
        TlsIdentity context, delegate* unmanaged<nint, byte**, byte*, byte*, uint, nint, int> choose, nint argument);

    [LibraryImport(Ssl, EntryPoint = "SSL_new")]
    public static partial TlsSession NewSession(TlsIdentity context);

    [LibraryImport(Ssl, EntryPoint = "SSL_free")]
    public static partial void FreeSession(nint session);

    [LibraryImport(Ssl, EntryPoint = "SSL_set_bio")]
    public static partial void SetBuffers(TlsSession session, nint input, nint output);

    [LibraryImport(Ssl, EntryPoint = "SSL_accept")]
    public static partial int Accept(TlsSession session);

    [LibraryImport(Ssl, EntryPoint = "SSL_read")]
    public static partial int Read(TlsSession session, Span<byte> plain, int length);

    [LibraryImport(Ssl, EntryPoint = "SSL_write")]
    public static partial int Write(TlsSession session, ReadOnlySpan<byte> plain, int length);

    [LibraryImport(Ssl, EntryPoint = "SSL_get_error")]
    public static partial int GetError(TlsSession session, int result);

    [LibraryImport(Ssl, EntryPoint = "SSL_get0_peer_certificate")]
    public static partial nint GetPeerCertificate(TlsSession session);

    [LibraryImport(Ssl, EntryPoint = "SSL_get_verify_result")]
    public static partial nint GetVerifyResult(TlsSession session);

    [LibraryImport(Crypto, EntryPoint = "X509_VERIFY_PARAM_set_flags")]
    public static partial int SetVerifyFlags(nint parameters, nuint flags);

    [LibraryImport(Crypto, EntryPoint = "X509_verify_cert_error_string")]
    public static partial nint DescribeVerifyResult(nint result);

    [LibraryImport(Crypto, EntryPoint = "BIO_s_mem")]
    public static partial nint MemoryMethod();

    [LibraryImport(Crypto, EntryPoint = "BIO_new")]
    public static partial nint NewBuffer(nint method);

    [LibraryImport(Crypto, EntryPoint = "BIO_read")]
    public static partial int ReadBuffer(nint buffer, Span<byte> bytes, int length);

    [LibraryImport(Crypto, EntryPoint = "BIO_write")]
    public static partial int WriteBuffer(nint buffer, ReadOnlySpan<byte> bytes, int length);

    [LibraryImport(Crypto, EntryPoint = "ERR_clear_error")]
    public static partial void ClearErrors();

    [LibraryImport(Crypto, EntryPoint = "ERR_peek_error")]
    public static partial nuint PeekError();

    [LibraryImport(Crypto, EntryPoint = "ERR_reason_error_string")]
    public static partial nint DescribeError(nuint error);
}
