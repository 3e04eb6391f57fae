using System.Buffers.Binary;
using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Store;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Files as they were, by the context TWrp and by paths.</summary>
[TestFixture]
public sealed class CreateInHistoryTests : HistoryHost
{
    private const uint CreateOnly = 2;
    private const uint OpenIf = 3;
    private const uint OverwriteIf = 5;
    private const uint Directory = 1;
    private const uint DeleteOnClose = 0x1000;
    private const byte File = 1;
    private const byte IdBothDirectory = 37;

    private long _then;

    [SetUp]
    public void ChangeFiles()
    {
        Session.CloseFile(Session.CreateDirectory("team"));
        Session.WriteAll("team\\plan", "first"u8);
        Session.WriteAll("team\\plan:note", "red"u8);
        Session.WriteAll("team\\gone", "gone"u8);
        _then = Later();
        Session.WriteAll("team\\plan", "second"u8);
        Session.CloseFile(Session.CreateFile("team\\gone", access: 0x10000, disposition: OpenOnly, options: DeleteOnClose));
        Later();
    }

    [Test]
    public void AFileOpensAsItWasByTheContextAndByPaths()
    {
        Assert.That(Read("team\\plan"), Is.EqualTo("second"));
        Assert.That(Read("team\\plan", _then), Is.EqualTo("first"));
        Assert.That(Read("team\\plan:note", _then), Is.EqualTo("red"));
        foreach (var path in new[]
        {
            $"{Token(_then)}\\team\\plan", $"team\\{Token(_then)}\\plan", $"team\\plan\\{Token(_then)}",
            $"team\\.snapshots\\{TimeName.Format(_then)}\\plan", $".SNAPSHOTS\\{TimeName.Format(_then)}\\TEAM\\plan",
        })
        {
            Assert.That(Read(path), Is.EqualTo("first"), path);
        }

        Assert.That(Read($".snapshots\\{TimeName.Format(_then)}\\team\\gone"), Is.EqualTo("gone"));
    }

    [Test]
    public void APathFollowsNamesOrTheDirectory()
    {
        var team = Session.CreateFile("team", access: 0x110080, disposition: OpenOnly);
        Session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(team, File, 10, Bodies.RenameContent("crew", replace: false))).Require(NtStatus.Success);
        Session.CloseFile(team);
        Later();

        Assert.That(Read("team\\plan", _then), Is.EqualTo("first"));
        Assert.That(Read($"team\\{Token(_then)}\\plan"), Is.EqualTo("first"));
        Assert.That(Read($"crew\\.snapshots\\{TimeName.Format(_then)}\\plan"), Is.EqualTo("first"));
        Assert.That(Open("crew\\plan", _then).Status, Is.EqualTo(NtStatus.ObjectPathNotFound));
    }

    [Test]
    public async Task LinksLeadToWhatTheirTargetsWere()
    {
        Session.CloseFile(Session.CreateDirectory("links"));
        var links = await FindAsync(Host.Tree.Root, "links");
        await Host.Tree.Inodes.MakeSymbolicLinkAsync(links, "up"u8.ToArray(), "../team/plan"u8.ToArray(), default, Caller.Root);
        var later = Later();
        Session.WriteAll("team\\plan", "third"u8);

        Assert.That(Read("links\\up", later), Is.EqualTo("second"));
        Assert.That(Read($"links\\.snapshots\\{TimeName.Format(later)}\\up"), Is.EqualTo("second"));
    }

    [Test]
    public async Task WhatHistoryDoesNotReachIsNotFound()
    {
        foreach (var time in new[] { 1_000_000_000, _then + 1000 })
        {
            Assert.That(Open("team\\plan", time).Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
            Assert.That(Open($"{Token(time)}\\team\\plan").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
            Assert.That(Open($"team\\.snapshots\\{TimeName.Format(time)}").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        }

        Assert.That(Open("team\\.snapshots\\yesterday").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        await Host.Tree.History!.KeepAsync(null);
        Assert.That(Open("team\\plan", _then).Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open("team\\new", _then, ReadingAndWriting, OpenIf).Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open($"{Token(_then)}\\team\\plan").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open("team\\.snapshots").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open(Token(_then), null, ReadingAndWriting, CreateOnly).Status, Is.EqualTo(NtStatus.Success), "a name as any other");
    }

    [Test]
    public void WhatCannotBeReadYetIsAskedForAgain()
    {
        var folder = "team\\.snapshots";
        Advance(3600);
        Store.Interfere = call => call == StoreCall.OpenHistory ? new StoreInterference(StoreOutcome.Unavailable) : null;
        Assert.That(Open("team\\plan", _then).Status, Is.EqualTo(NtStatus.ServerUnavailable));
        Assert.That(Open($"{folder}\\{TimeName.Format(_then)}\\plan").Status, Is.EqualTo(NtStatus.ServerUnavailable));
        Assert.That(Open(folder).Status, Is.EqualTo(NtStatus.ServerUnavailable));
        Store.Interfere = null;
        Assert.That(Read("team\\plan", _then), Is.EqualTo("first"));
        Assert.That(Listed(folder), Has.Length.EqualTo(4));
    }

    [Test]
    public void AFileOfTheNameComesFirst()
    {
        Session.CloseFile(Open("team\\.snapshots", null, Reading, CreateOnly, Directory).Require(NtStatus.Success).FileId);
        Session.WriteAll("team\\.snapshots\\own", "own"u8);
        Assert.That(Read("team\\.snapshots\\own"), Is.EqualTo("own"));
        Assert.That(Open($"team\\.snapshots\\{TimeName.Format(_then)}").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
    }

    [TestCase(0x100u, true)]
    [TestCase(0x100180u, true)]
    [TestCase(0x80u, false)]
    [TestCase(0x181u, false)]
    [TestCase(0x2000000u, false)]
    public void AnOpenThatOnlySetsAttributesMakesARealDirectory(uint access, bool isReal)
    {
        var folder = Open("team\\.snapshots", null, access).Require(NtStatus.Success).FileId;
        var times = new byte[40];
        BinaryPrimitives.WriteInt64LittleEndian(times.AsSpan(16), 130_000_000_000_000_000);
        var status = Session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(folder, File, 4, times)).Status;

        Assert.That(status == NtStatus.Success, Is.EqualTo(isReal));
        Assert.That(Listed("team").Contains(".snapshots"), Is.EqualTo(isReal));
        Assert.That(Read($"team\\{(isReal ? ".nasgate-snapshots" : ".snapshots")}\\{TimeName.Format(_then)}\\plan"), Is.EqualTo("first"));
    }

    [Test]
    public void ThePastOpensForWritingAndRefusesIt()
    {
        var file = Open("team\\plan", _then, ReadingAndWriting | 0x10000).Require(NtStatus.Success).FileId;
        Assert.That(Session.Ask(Smb2Command.Write, Bodies.Write(file, 0, "x"u8)).Status, Is.EqualTo(NtStatus.MediaWriteProtected));
        foreach (var (information, content) in new (byte, byte[])[]
            { (13, [1]), (20, new byte[8]), (10, Bodies.RenameContent("team\\other", replace: false)), (4, new byte[40]) })
        {
            Assert.That(
                Session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, File, information, content)).Status,
                Is.EqualTo(NtStatus.MediaWriteProtected),
                $"class {information}");
        }

        Session.CloseFile(file);
        foreach (var (name, disposition, options) in new[]
        {
            ("plan", OverwriteIf, 0u), ("new", OpenIf, 0u), ("new", CreateOnly, 0u), ("new", CreateOnly, Directory),
            ("plan:new", OpenIf, 0u), ("plan", OpenOnly, DeleteOnClose),
        })
        {
            var access = ReadingAndWriting | 0x10000;
            Assert.That(Open("team\\" + name, _then, access, disposition, options).Status, Is.EqualTo(NtStatus.MediaWriteProtected), name);
        }

        Assert.That(Open("team\\.snapshots\\new", null, ReadingAndWriting, OpenIf).Status, Is.EqualTo(NtStatus.MediaWriteProtected));
        Assert.That(Read("team\\plan", _then) + Read("team\\plan"), Is.EqualTo("firstsecond"));
    }

    [Test]
    public void LocksOfThePastHaveNoEffectOnThePresent()
    {
        const uint exclusiveAtOnce = 0x12;
        var past = Open("team\\plan", _then, ReadingAndWriting).Require(NtStatus.Success).FileId;
        var present = Open("team\\plan", null, ReadingAndWriting).Require(NtStatus.Success).FileId;
        foreach (var file in new[] { past, present })
            Session.Ask(Smb2Command.Lock, Bodies.Lock(file, (0ul, 10ul, exclusiveAtOnce))).Require(NtStatus.Success);
        Assert.That(Session.ReadFile(past, 0, 10), Is.EqualTo("first"u8.ToArray()));
        Session.Ask(Smb2Command.Lock, Bodies.Lock(past, (0ul, 10ul, 4u))).Require(NtStatus.Success);
    }

    [Test]
    public void NothingHappensInADirectoryOfThePast()
    {
        var directory = Open("team", _then).Require(NtStatus.Success).FileId;
        var watching = Session.Send(Smb2Command.ChangeNotify, Bodies.ChangeNotify(directory, 0xFFF));
        var interim = Session.AwaitInterim(watching);
        Session.WriteAll("team\\new", "new"u8);
        Session.Cancel(interim);
        Assert.That(Session.Await(watching).Status, Is.EqualTo(NtStatus.Cancelled));
    }

    [Test]
    public void DirectoriesAreListedAsTheyWere()
    {
        Assert.That(Listed("team"), Is.EqualTo(new[] { ".", "..", "plan" }));
        Assert.That(Listed("team", _then), Is.EqualTo(new[] { ".", "..", "plan", "gone" }));
        Assert.That(Listed("", _then), Is.EqualTo(new[] { ".", "..", "team" }));
        Assert.That(Listed("team", _then, "GONE"), Is.EqualTo(new[] { "gone" }));
    }

    [Test]
    public void TheTimesAreListedWhereNobodySeesThem()
    {
        Advance(3600);
        var times = Listed("team\\.snapshots");
        Assert.That(times, Has.Length.EqualTo(4));
        Assert.That(times[2], Is.EqualTo("deleted"));
        Assert.That(times[3], Does.Match(@"^\d{4}-\d\d-\d\dT\d\d\.00\.00Z$"));
        Assert.That(Listed("team\\.snapshots", null, times[3]), Is.EqualTo(times[3..]));
        Assert.That(Listed("team", null, ".snapshots"), Is.EqualTo(new[] { ".snapshots" }));
        Assert.That(Read($"team\\.snapshots\\{times[3]}\\plan"), Is.EqualTo("second"));
    }

    [Test]
    public void WhatWasDeletedIsFoundByItsNameInAnyCase()
    {
        Session.CloseFile(Session.CreateDirectory("team\\Old Plans"));
        Session.WriteAll("team\\Old Plans\\First Draft.txt", "draft"u8);
        Session.WriteAll("team\\Old Plans\\First Draft.txt:note", "red"u8);
        foreach (var name in new[] { "team\\Old Plans\\First Draft.txt", "team\\Old Plans" })
        {
            Later();
            Session.CloseFile(Open(name, null, 0x10000, OpenOnly, DeleteOnClose).Require(NtStatus.Success).FileId);
        }

        const string folder = "team\\.snapshots\\deleted";
        Assert.That(Listed(folder), Is.EqualTo(new[] { ".", "..", "gone", "Old Plans" }));
        Assert.That(Listed(folder, null, "OLD*"), Is.EqualTo(new[] { "Old Plans" }));
        Assert.That(Listed(folder, null, "GONE"), Is.EqualTo(new[] { "gone" }));
        Assert.That(Listed($"{folder}\\old plans"), Is.EqualTo(new[] { ".", "..", "First Draft.txt" }));
        Assert.That(Read($"{folder}\\gone"), Is.EqualTo("gone"));
        Assert.That(Read("TEAM\\.SNAPSHOTS\\DELETED\\OLD PLANS\\FIRST DRAFT.TXT"), Is.EqualTo("draft"));
        Assert.That(Read($"{folder}\\Old Plans\\First Draft.txt:note"), Is.EqualTo("red"));
        Assert.That(NameOf($"{folder}\\Old Plans\\First Draft.txt"), Is.EqualTo($"\\{folder}\\Old Plans\\First Draft.txt"));

        Assert.That(Open($"{folder}\\plan").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open($"{folder}\\plan\\x").Status, Is.EqualTo(NtStatus.ObjectPathNotFound));
        Assert.That(Open($"{folder}\\gone", null, 0x10000, OpenOnly, DeleteOnClose).Status, Is.EqualTo(NtStatus.MediaWriteProtected));
        Assert.That(Open($"{folder}\\new", null, ReadingAndWriting, CreateOnly).Status, Is.EqualTo(NtStatus.MediaWriteProtected));
    }

    [Test]
    public void AFileHasAnotherIdInThePast()
    {
        ulong[] ids = [IdOf("team\\plan"), IdOf("team\\plan", _then)];
        Assert.That(ids, Is.Unique);
        foreach (var second in new long?[] { null, _then })
        {
            var directory = Open("team", second).Require(NtStatus.Success).FileId;
            var record = Session.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(directory, "plan", IdBothDirectory))
                .Require(NtStatus.Success).Body[8..];
            Assert.That(BinaryPrimitives.ReadUInt64LittleEndian(record[96..]), Is.EqualTo(ids[second is null ? 0 : 1]));
        }
    }

    [Test]
    public void APathIsToldAsItWasAsked()
    {
        var path = $"team\\.snapshots\\{TimeName.Format(_then)}\\gone";
        Assert.That(NameOf(path), Is.EqualTo("\\" + path));
        Assert.That(NameOf("team\\gone", _then), Is.EqualTo("\\team\\gone"));
    }

    [Test]
    public async Task WhoMayNotReadAFileTodayMayNotReadWhatItWas()
    {
        var (directory, plan) = (await FindAsync(Host.Tree.Root, "team"), default(InodeId));
        plan = await FindAsync(directory, "plan");
        using var bob = Host.Open(2, "bob");
        var asked = Bodies.Create("team\\plan", Reading, OpenOnly, contexts: At(_then));
        Assert.That(bob.Ask(Smb2Command.Create, asked).Status, Is.EqualTo(NtStatus.Success));

        await Host.Tree.Attributes.SetAsync(plan, new AttributeChanges { Mode = 0x180 }, null, Caller.Root);
        Assert.That(bob.Ask(Smb2Command.Create, asked).Status, Is.EqualTo(NtStatus.AccessDenied));
        Later();

        await Host.Tree.Names.RemoveAsync(directory, "plan"u8.ToArray(), Caller.Root);
        Assert.That(bob.Ask(Smb2Command.Create, asked).Status, Is.EqualTo(NtStatus.AccessDenied), "It keeps its last permissions.");
    }

    [Test]
    public void AFileIsRestoredByACopyOnTheServer()
    {
        var past = Open("team\\plan", _then).Require(NtStatus.Success).FileId;
        var present = Open("team\\plan", null, ReadingAndWriting).Require(NtStatus.Success).FileId;
        var key = Session.Ask(Smb2Command.Ioctl, Bodies.Ioctl(0x140078, past, [])).Require(NtStatus.Success).Body.Slice(48, 24).ToArray();
        var chunks = new byte[56];
        key.CopyTo(chunks, 0);
        chunks[24] = 1;
        chunks[48] = 5;
        Session.Ask(Smb2Command.Ioctl, Bodies.Ioctl(0x1440F2, present, chunks)).Require(NtStatus.Success);
        Session.CloseFile(present);
        Assert.That(Read("team\\plan"), Is.EqualTo("firstd"));
    }

    private async Task<InodeId> FindAsync(InodeId directory, string name) =>
        (await Host.Tree.Directories.LookupAsync(directory, Encoding.UTF8.GetBytes(name), Caller.Root)).Attributes.Inode;

    private ulong IdOf(string name, long? second = null)
    {
        var contexts = second is { } time
            ? [.. Bodies.CreateContext("QFid", [], last: false), .. At(time)]
            : Bodies.CreateContext("QFid", []);
        var reply = Session.Ask(Smb2Command.Create, Bodies.Create(name, Reading, OpenOnly, contexts: contexts)).Require(NtStatus.Success);
        var id = BinaryPrimitives.ReadUInt64LittleEndian(reply.CreateContext("QFid"));
        var shown = Session.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(reply.FileId, File, 6)).Require(NtStatus.Success).Body[8..];
        Assert.That(BinaryPrimitives.ReadUInt64LittleEndian(shown), Is.EqualTo(id));
        return id;
    }

    private string NameOf(string name, long? second = null)
    {
        var file = Open(name, second).Require(NtStatus.Success).FileId;
        var shown = Session.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(file, File, 9)).Require(NtStatus.Success).Body[8..];
        return Encoding.Unicode.GetString(shown.Slice(4, BinaryPrimitives.ReadInt32LittleEndian(shown)));
    }

    private string[] Listed(string name, long? second = null, string pattern = "*")
    {
        var directory = Open(name, second, Reading, OpenOnly, Directory).Require(NtStatus.Success).FileId;
        var records = Session.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(directory, pattern, IdBothDirectory))
            .Require(NtStatus.Success).Body[8..];
        var names = new List<string>();
        while (true)
        {
            names.Add(Encoding.Unicode.GetString(records.Slice(104, BinaryPrimitives.ReadInt32LittleEndian(records[60..]))));
            var next = BinaryPrimitives.ReadInt32LittleEndian(records);
            if (next == 0) break;
            records = records[next..];
        }

        Session.CloseFile(directory);
        return [.. names];
    }
}
