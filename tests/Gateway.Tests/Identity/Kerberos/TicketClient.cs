using Gateway.Identity.Kerberos;

namespace Gateway.Tests.Identity.Kerberos;

/// <summary>MIT's client with one ticket.</summary>
internal sealed class TicketClient : IDisposable
{
    private readonly MemoryFile _cache;
    private readonly GssCredential _credential;
    private readonly string _server;

    public TicketClient(TestTicket ticket)
    {
        (_cache, _server) = (new MemoryFile(ticket.ToCache()), $"{ticket.Key.Name}@{ticket.Key.Realm}");
        _credential = GssCredential.OfTickets($"FILE:{_cache.Path}");
        Token = Context.Initiate(_credential, _server);
    }

    public GssContext Context { get; } = new();

    /// <summary>The first token for the server.</summary>
    public byte[] Token { get; }

    /// <summary>Checks the server's token. Afterwards the context can sign and wrap.</summary>
    public void Finish(ReadOnlySpan<byte> reply) => Context.Initiate(_credential, _server, reply);

    public void Dispose()
    {
        Context.Dispose();
        _credential.Dispose();
        _cache.Dispose();
    }
}
