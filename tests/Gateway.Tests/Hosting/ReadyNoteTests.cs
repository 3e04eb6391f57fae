using System.Net;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.Hosting;
using Gateway.Network.Sockets;

namespace Gateway.Tests.Hosting;

/// <summary>The text that a gateway prints when it serves. Its commands work as they are typed.</summary>
public sealed class ReadyNoteTests
{
    private static readonly ReadyNote Note = new()
    {
        Volume = "files",
        Nfs = new IPEndPoint(IPAddress.Any, 2049),
        Place = new HostPort("10.0.0.50", 2049),
        Exports = ["/files"],
        HasPortmap = false,
        Root = Root(1000, 0x5FD),
        Smb = new IPEndPoint(IPAddress.Any, 445),
        Share = "files",
        User = "ann",
        PasswordLine = null,
        Command = what => $"./nasgate {what} --http-port 8081",
        NetworkAdvice = "",
    };

    [Test]
    public void Clients_are_led_to_the_address_that_goes_with_the_volume_and_log_on_as_somebody_who_is_there() =>
        Assert.That(Commands(Note), Is.EqualTo(new[]
        {
            "mount -t nfs -o vers=3,proto=tcp,port=2049,mountport=2049,nolock 10.0.0.50:/files /mnt",
            "mount -t cifs -o vers=3.1.1,username=ann //10.0.0.50/files /mnt",
            @"net use Z: \\10.0.0.50\files /user:ann",
            "smb://ann@10.0.0.50/files",
        }));

    [Test]
    public void Without_users_it_begins_with_how_to_add_one()
    {
        var commands = Commands(Note with { User = null });
        Assert.That(commands[1], Is.EqualTo("./nasgate user add nas --http-port 8081"));
        Assert.That(commands[2], Does.Contain("username=nas "));
        Assert.That(Commands(Note with { User = null, Root = Root(1234, 0x5FD) })[1], Does.Contain("user add nas --uid 1234 "));
    }

    [Test]
    public void Locks_are_offered_where_a_port_mapper_leads_here()
    {
        const string Bare = "mount -t nfs -o vers=3 10.0.0.50:/files /mnt";
        Assert.That(Commands(Note with { HasPortmap = true }), Does.Contain(Bare).And.None.Contain("nolock"));
        Assert.That(Commands(Note), Does.Not.Contain(Bare));
    }

    [Test]
    public void The_server_itself_is_not_told_to_mount_with_locks() => Assert.That(
        Commands(Note with { HasPortmap = true, Place = new("127.0.0.1", 2049) }).Single(line => line.Contains("-t nfs")),
        Does.Contain("nolock"));

    [Test]
    public void Ports_and_families_of_addresses_are_as_each_client_wants_them()
    {
        var commands = Commands(Note with { Place = new HostPort("fd00::5", 3049), Smb = new IPEndPoint(IPAddress.IPv6Any, 4450), Exports = ["/a b"] });
        Assert.That(commands[0], Is.EqualTo("mount -t nfs -o vers=3,proto=tcp6,port=3049,mountport=3049,nolock '[fd00::5]:/a b' /mnt"));
        Assert.That(commands[1], Is.EqualTo("mount -t cifs -o vers=3.1.1,username=ann,port=4450 //fd00::5/files /mnt"));
        Assert.That(commands[2], Is.EqualTo(@"net use Z: \\fd00--5.ipv6-literal.net\files /user:ann /TCPPORT:4450"));
        Assert.That(commands[3], Is.EqualTo("smb://ann@[fd00::5]:4450/files"));
    }

    [Test]
    public void Version_4_is_offered_after_all_that_scripts_read()
    {
        var lines = (Note with { PasswordLine = "secret", Nfs = new IPEndPoint(IPAddress.Loopback, 2049) }).ToString().Split('\n');
        Assert.That(lines[^1], Does.StartWith("NFS").And.EndWith(": ./nasgate setting set nfs4 on --http-port 8081").And.Contain("setfacl").And.Not.Contain("mount"));
        Assert.That(lines[..^1], Has.None.Contain("nfs4"));
        Assert.That((Note with { Exports = [] }).ToString(), Does.Not.Contain("nfs4"));
    }

    [Test]
    public void With_version_4_the_command_has_only_what_the_client_cannot_know([Values] bool hasPortmap)
    {
        var note = Note with { Nfs4Exports = ["/files"], HasPortmap = hasPortmap };
        var ticketed = note with { ProtectedExports = [new ProtectedExport("/files", "sec=krb5", "files.corp.test")] };
        Assert.That(Commands(note)[0], Is.EqualTo("mount -t nfs 10.0.0.50:/files /mnt"));
        Assert.That(Commands(note with { Place = new("127.0.0.1", 2049) })[0], Is.EqualTo("mount -t nfs 127.0.0.1:/files /mnt"));
        Assert.That(Commands(note with { Place = new("fd00::5", 3049) })[0], Is.EqualTo("mount -t nfs -o port=3049 [fd00::5]:/files /mnt"));
        Assert.That(Commands(ticketed)[0], Is.EqualTo("mount -t nfs -o sec=krb5 files.corp.test:/files /mnt"));
        Assert.That(note.ToString(), Does.Not.Contain("nolock").And.Not.Contain("port mapper").And.Not.Contain("nfs4"));
    }

    [TestCase(1000u, 0x5FDu, "User 1000 and members of group 100 may write there")]
    [TestCase(0u, 0x5FDu, "Root and members of group 100 may write there")]
    [TestCase(1000u, 0x1EDu, "User 1000 alone may write there")]
    [TestCase(0u, 0x3FFu, "Everyone may write there")]
    public void Who_may_write_is_said(uint uid, uint mode, string expected) =>
        Assert.That((Note with { Root = Root(uid, mode) }).ToString(), Does.Contain(expected));

    private static string[] Commands(ReadyNote note) =>
        [.. note.ToString().Split('\n').Where(line => line.StartsWith("  ", StringComparison.Ordinal)).Select(line => line.Trim())];

    private static InodeAttributes Root(uint uid, uint mode) => new()
    {
        Inode = default,
        Type = InodeType.Directory,
        Mode = mode,
        Links = 2,
        Uid = uid,
        Gid = 100,
        Size = 0,
        Used = 0,
        Device = default,
        FileSystemId = 1,
        AccessTime = default,
        ModifyTime = default,
        ChangeTime = default,
        BirthTime = default,
    };
}
