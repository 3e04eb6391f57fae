using System.Runtime.InteropServices;
using Gateway.Protocol.Spnego;

namespace Gateway.Identity.Kerberos;

/// <summary>The keys of a server, or the tickets of a client. Its methods throw <see cref="GssException"/>.</summary>
internal sealed unsafe class GssCredential() : SafeHandle(0, ownsHandle: true)
{
    private const int Initiates = 1;
    private const int Accepts = 2;

    public override bool IsInvalid => handle == 0;

    /// <summary>Accepts a ticket for any key of the file. The caller detects replays: the library would write to disk for that.</summary>
    public static GssCredential OfKeytab(MemoryFile keytab) => Acquire(Accepts, ["keytab", $"FILE:{keytab.Path}", "rcache", "none:"]);

    /// <param name="cache">The name of a credential cache, with its type.</param>
    public static GssCredential OfTickets(string cache) => Acquire(Initiates, ["ccache", cache]);

    protected override bool ReleaseHandle() => GssApi.ReleaseCredential(out _, ref handle) == 0;

    private static GssCredential Acquire(int usage, string[] keysAndValues)
    {
        var texts = Array.ConvertAll(keysAndValues, Marshal.StringToCoTaskMemUTF8);
        try
        {
            fixed (void* store = texts, identifier = SpnegoMechanisms.Kerberos)
            {
                var mechanism = new GssCounted(SpnegoMechanisms.Kerberos.Length, identifier);
                var major = GssApi.AcquireCredential(
                    out var minor, 0, uint.MaxValue, new(1, &mechanism), usage, new(texts.Length / 2, store), out var acquired, 0, 0);
                GssException.ThrowIfFailed(major, minor);
                return new GssCredential { handle = acquired };
            }
        }
        finally
        {
            Array.ForEach(texts, Marshal.FreeCoTaskMem);
        }
    }
}
