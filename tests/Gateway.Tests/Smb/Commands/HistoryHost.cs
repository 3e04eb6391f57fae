using Gateway.FileSystem.History;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Store;
using Gateway.Replication.Tests.Store;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>A server whose volume keeps its past, with a clock that moves by hand, and a client.</summary>
public abstract class HistoryHost
{
    protected const uint OpenOnly = 1;
    protected const uint Reading = 0x120089;
    protected const uint ReadingAndWriting = 0x12019F;

    private readonly ManualTime _time = new();

    internal SmbHost Host { get; private set; } = null!;

    protected MemoryVolumeStore Store { get; private set; } = null!;

    internal SmbSession Session { get; private set; } = null!;

    [SetUp]
    public async Task StartAsync()
    {
        Store = new MemoryVolumeStore(_time);
        Host = await SmbHost.StartAsync(store: Store, clock: _time);
        Session = Host.Open(1);
        await Host.Tree.History!.KeepAsync(TimeSpan.FromDays(7));
        Advance(1);
    }

    [TearDown]
    public async Task StopAsync()
    {
        Session.Dispose();
        await Host.DisposeAsync();
    }

    protected void Advance(int seconds) => _time.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>A time that shows everything up to now.</summary>
    protected long Later()
    {
        Advance(1);
        return _time.GetUtcNow().ToUnixTimeSeconds();
    }

    protected static string Token(long second) => TimeName.FormatToken(second);

    /// <summary>The create context TWrp.</summary>
    protected static byte[] At(long second) =>
        Bodies.CreateContext("TWrp", BitConverter.GetBytes(DateTimeOffset.FromUnixTimeSeconds(second).ToFileTime()));

    internal SmbReply Open(
        string name, long? second = null, uint access = Reading, uint disposition = OpenOnly, uint options = 0) =>
        Session.Ask(
            Smb2Command.Create, Bodies.Create(name, access, disposition, options, contexts: second is { } time ? At(time) : default));

    internal string Read(string name, long? second = null)
    {
        var file = Open(name, second).Require(NtStatus.Success).FileId;
        var content = Session.ReadFile(file, 0, 1000);
        Session.CloseFile(file);
        return System.Text.Encoding.UTF8.GetString(content);
    }
}
