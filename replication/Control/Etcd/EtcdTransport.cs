using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Net.Client;

namespace Gateway.Replication.Control.Etcd;

/// <summary>Connections to etcd: HTTP/2, over TLS for <c>https</c>.</summary>
internal static class EtcdTransport
{
    /// <summary>etcd closes connections on which pings come more often than every five seconds.</summary>
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Enough for a list of values. etcd takes at most 1.5 MiB in one request.</summary>
    private const int AnswerBytesMax = 16 << 20;

    /// <exception cref="ControlPlaneException">A file cannot be read, or is no certificate or key.</exception>
    public static SslClientAuthenticationOptions ReadCertificates(EtcdOptions options)
    {
        // Names are checked by default.
        var tls = new SslClientAuthenticationOptions { CertificateChainPolicy = Policy(options.AuthorityFile) };
        if (options.CertificateFile is { } file)
        {
            var (certificate, others) = Read(file, () => ReadOwn(file, options.KeyFile ?? file));
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(certificate, others, offline: true);
        }

        return tls;
    }

    /// <summary>Makes a channel to one member. It connects when there is something to send.</summary>
    /// <param name="tls">From <see cref="ReadCertificates"/>.</param>
    /// <param name="own">Shared with other channels; null for one of its own.</param>
    public static GrpcChannel Open(Uri address, SslClientAuthenticationOptions tls, EtcdOptions options, EtcdCertificate? own = null)
    {
        var handler = Connect(options.RereadsCertificate ? Rereading(tls, own ?? new(options)) : tls, options.ConnectTimeout);
        return GrpcChannel.ForAddress(
            address,
            new GrpcChannelOptions
            {
                // With a handler instead of a client, the channel would connect by itself, and wait up to two minutes between attempts.
                HttpClient = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan },
                DisposeHttpClient = true,
                MaxReceiveMessageSize = AnswerBytesMax,
            });
    }

    public static SocketsHttpHandler Connect(SslClientAuthenticationOptions tls, TimeSpan connectTimeout) => new()
    {
        SslOptions = tls,
        ConnectTimeout = connectTimeout,

        // A member that hangs, or whose machine is gone, does not close its connections: without pings a watch would wait forever.
        KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        KeepAlivePingDelay = PingDelay,
        KeepAlivePingTimeout = PingTimeout,
        EnableMultipleHttp2Connections = true,
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
    };

    // An exception from the callback fails the connection, like any other error of the handshake.
    private static SslClientAuthenticationOptions Rereading(SslClientAuthenticationOptions tls, EtcdCertificate own) => new()
    {
        CertificateChainPolicy = tls.CertificateChainPolicy,
        LocalCertificateSelectionCallback = (_, _, _, _, _) => own.Read(),
        AllowTlsResume = false,
    };

    // Neither revocation lists nor missing certificates are downloaded. The control plane must not depend on a web server, least
    // of all on one that an unknown certificate names.
    private static X509ChainPolicy Policy(string? authorityFile)
    {
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (authorityFile is not { } file) return policy;

        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        Read(file, () =>
        {
            policy.CustomTrustStore.ImportFromPemFile(file);
            return policy.CustomTrustStore.Count > 0 ? file : throw new CryptographicException("the file contains no certificate");
        });
        return policy;
    }

    private static (X509Certificate2 Certificate, X509Certificate2Collection Others) ReadOwn(string file, string keyFile)
    {
        var others = new X509Certificate2Collection();
        others.ImportFromPemFile(file);
        return (X509Certificate2.CreateFromPemFile(file, keyFile), others);
    }

    private static T Read<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error
            is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            throw new ControlPlaneException($"{file}: {error.Message}", error);
        }
    }
}
