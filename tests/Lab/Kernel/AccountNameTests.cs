namespace Gateway.Lab.Kernel;

/// <summary>What the Security tab of Windows asks, asked by Samba's rpcclient and smbcacls.</summary>
[TestFixture, Category("Lab")]
public sealed class AccountNameTests
{
    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private HostProcess _gateway = null!;
    private Smbclient _client = null!;
    private SmbUser _ann = null!;
    private SmbUser _bob = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        (_directory, _network) = (new LabDirectory(), new LabNetwork());
        var nasgate = new Nasgate(_network, _directory);
        _gateway = await nasgate.UpAsync(_directory["data"], "--smb-port", "445", "--allow-anonymous-list");
        await nasgate.RequireAsync("group", "add", "finance", "--gid", "200");
        await nasgate.RequireAsync("group", "add", "ann", "--gid", "201");

        // The RIDs: ann 0x1388, bob 0x138a, carl 0x138c, finance 0x579, the group ann 0x57b, the default group 0x4b1.
        _ann = await nasgate.AddUserAsync("ann", "--uid", "2000", "--groups", "ann");
        _bob = await nasgate.AddUserAsync("bob", "--uid", "2001", "--groups", "finance");
        await nasgate.AddUserAsync("carl", "--uid", "2002");
        await nasgate.RequireAsync("user", "disable", "carl");
        _client = new Smbclient(_network, _directory);
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _gateway.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [TestCase("dsroledominfo", @"Machine Role = \[2\]")]
    [TestCase("lookupnames finance group-200 ann ann-group", @"finance S-1-5-21-\S+-1401 \(Local Group: 4\)\ngroup-200 \S+-1401 .*\nann \S+-5000 \(User: 1\)\nann-group \S+-1403 ")]
    [TestCase("lookupsids S-1-22-2-200", @"\\finance \(4\)")]
    [TestCase("enumdomains", @"name:\[Builtin\]")]
    [TestCase("lookupdomain builtin", "S-1-5-32")]
    [TestCase("querydominfo", @"Total Users:\s+4\nTotal Groups:\s+3\nTotal Aliases:\s+3")]
    [TestCase("enumdomusers", @"user:\[ann\] rid:\[0x1388\]\nuser:\[bob\] rid:\[0x138a\]\nuser:\[carl\]")]
    [TestCase("enumdomgroups", @"group:\[users-group\] rid:\[0x4b1\]\ngroup:\[finance\] rid:\[0x579\]\ngroup:\[ann-group\]")]
    [TestCase("enumalsgroups domain 1", @"group:\[users-group\] .*\ngroup:\[finance\] .*\ngroup:\[ann-group\]")]
    [TestCase("enumalsgroups builtin", @"group:\[Administrators\] rid:\[0x220\]\ngroup:\[Users\]")]
    [TestCase("querydispinfo", @"index: 0x1 RID: 0x1388 acb: 0x00000210 Account: ann\s.*\n.*bob.*\n.*acb: 0x00000211 Account: carl.*\n.*nas")]
    [TestCase("querydispinfo2 1 0 1", @"\Aindex: 0x1 .*ann.*\nindex: 0x2 .*bob.*\nindex: 0x3 .*carl.*\nindex: 0x4 .*nas.*\n?\z")]
    [TestCase("querydispinfo3 3", "Account: ann-group.*\n.*Account: finance")]
    [TestCase("getdispinfoidx ca 1", @"idx: 2 ")]
    [TestCase("queryuser bob", @"(?s)User Name\s+:\s+bob\n.*user_rid :\s+0x138a\s+group_rid:\s+0x4b1\s+acb_info :\s+0x00000210")]
    [TestCase("queryusergroups 0x138a", @"rid:\[0x4b1\].*\n.*rid:\[0x579\]")]
    [TestCase("querygroup 0x579", @"(?s)Group Name:\s+finance.*Num Members:1")]
    [TestCase("querygroupmem 0x579", @"rid:\[0x138a\]")]
    [TestCase("queryaliasmem domain 0x579", @"-5002\]")]
    [TestCase("queryuseraliases builtin S-1-5-11", @"rid:\[0x221\]")]
    [TestCase("samlookupnames domain finance ann", @"finance: 0x579 \(4\)\n.*ann: 0x1388 \(1\)")]
    [TestCase("samlookuprids domain 0x57b 0x138a", @"ann-group \(4\)\n.*bob \(1\)")]
    [TestCase("samquerysecobj", "S-1-1-0")]
    [TestCase("queryuser nobody", "NT_STATUS_NONE_MAPPED")]
    [TestCase("querygroup 0x1388", "NT_STATUS_NO_SUCH_GROUP")]
    [TestCase("createdomuser dana", "NT_STATUS_ACCESS_DENIED")]
    [TestCase("deletedomuser bob", "NT_STATUS_ACCESS_DENIED")]
    public void Rpcclient_gets_its_answer(string command, string answer) => Assert.That(_client.Call(_ann, command).Output, Does.Match(answer));

    // Without queryaliasinfo: rpcclient 4.17 crashes on it with any server.
    [Test]
    public void Every_level_can_be_read()
    {
        var commands = "1 2 3 4 5 6 7 8 9 10 11 12 13 14 16 17 20 21".Split(' ').Select(level => $"queryuser 0x1388 {level}")
            .Concat("1 2 3 4 5 6 7 8 9 11 12 13".Split(' ').Select(level => $"querydominfo {level}"))
            .Concat("1 2 3 4 5".Split(' ').Select(level => $"querygroup 0x579 {level}"))
            .Concat("1 2 3".Split(' ').Select(level => $"querydispinfo {level}"));
        var (code, output) = _client.Call(_ann, string.Join(';', commands));
        Assert.That(output, Does.Not.Contain("NT_STATUS"));
        Assert.That(code, Is.Zero, output);
    }

    [Test]
    public void Anonymous_callers_are_refused([Values("enumdomusers", "lookupnames finance", "dsroledominfo")] string command) =>
        Assert.That(_client.Call(null, command).Output, Does.Contain("NT_STATUS_ACCESS_DENIED"));

    [Test]
    public void A_right_is_granted_to_a_group_by_its_name()
    {
        File.WriteAllText(_client["plan"], "figures");
        Assert.That(_client.Do(_ann, "put plan").Code, Is.Zero);
        Assert.That(_client.AccessByNames(_ann, "plan", "-S", "ACL:ann:ALLOWED/0/FULL,ACL:ann-group:ALLOWED/0/READ").Code, Is.Zero);
        Assert.That(_client.Do(_bob, "get plan").Output, Does.Contain("NT_STATUS_ACCESS_DENIED"));

        Assert.That(_client.AccessByNames(_ann, "plan", "-a", "ACL:finance:ALLOWED/0/READ").Code, Is.Zero);

        Assert.That(_client.Do(_bob, "get plan").Output, Does.Not.Contain("NT_STATUS"));
        Assert.That(_client.AccessByNames(_ann, "plan").Output, Does.Contain(@"\finance:ALLOWED").And.Contain(@"\ann-group:ALLOWED").And.Contain(@"\ann:ALLOWED"));
    }
}
