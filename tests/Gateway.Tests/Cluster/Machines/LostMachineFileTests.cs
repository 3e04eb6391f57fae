using System.Text.Json.Nodes;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Certificates;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Tests.Cluster.Machines.Joining;

namespace Gateway.Tests.Cluster.Machines;

[Category("Slow")]
public sealed class LostMachineFileTests
{
    private static readonly string[] Records = ["machine.json", "revoked.json", "etcd/members.json"];

    private InvitingCluster _cluster = null!;
    private MachineIdentity _identity = null!;

    private MachineDirectory Member => _cluster.DirectoryOf("b");

    [OneTimeSetUp]
    public async Task JoinAsync()
    {
        _cluster = new InvitingCluster();
        await _cluster.StartAsync();
        var token = await _cluster.InviteAsync();
        _identity = await _cluster.JoinAsync("b", token);
        await _cluster.JoinAsync("w", token, isWitness: true);
        new EtcdFiles(Member).Save(EtcdSite.FirstMemoryOf(_identity));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public void An_intact_directory_has_lost_nothing([Values("b", "w")] string name) => Assert.That(LostMachineFile.Describe(_cluster.DirectoryOf(name)), Is.Null);

    [TestCase("machine.key", 3)]
    [TestCase("authority.crt", 37)]
    [TestCase("machine.crt", 37)]
    [TestCase("node1.crt", 151)]
    [TestCase("gateway.crt", 151)]
    public void A_flipped_bit_in_a_key_or_certificate_is_found(string name, int bitsApart) => AssertFound(name, 0, bitsApart);

    [Test, Explicit("It takes minutes.")]
    public void Every_flipped_bit_in_a_key_or_certificate_is_found([Values("machine.key", "authority.crt", "machine.crt")] string name) => AssertFound(name, 0, 1);

    // Damage to the name of the checksum leaves the record as it was.
    [TestCaseSource(nameof(Records))]
    public void A_flipped_bit_in_a_record_is_found(string name) => AssertFound(name, "{\"checksum\":\"".Length, 13);

    [TestCaseSource(nameof(Records))]
    public void A_record_of_an_earlier_version_has_no_checksum(string name)
    {
        var file = Path.Combine(Member.Root, name);
        var intact = File.ReadAllText(file);
        var record = JsonNode.Parse(intact)!.AsObject();
        Assert.That(record.Remove("checksum"));
        File.WriteAllText(file, record.ToJsonString());
        var loss = FindLoss();
        File.WriteAllText(file, intact);
        Assert.That(loss, Is.Null);
    }

    [Test]
    public void A_damaged_revocation_list_is_written_again()
    {
        var intact = File.ReadAllBytes(Member.RevocationFile);
        File.WriteAllBytes(Member.RevocationFile, Flip(intact, 800));
        _cluster.FilesOf("b").RepairRevocationList();
        Assert.That(File.ReadAllBytes(Member.RevocationFile), Is.EqualTo(intact));
    }

    [Test]
    public async Task A_running_machine_replaces_a_damaged_file_from_the_control_plane([Values("revoked.json", "node1.crt")] string name)
    {
        var (file, files, key) = (Path.Combine(Member.Root, name), _cluster.FilesOf("b"), _identity.Own.Key);
        var (intact, revoked) = (await File.ReadAllBytesAsync(file), files.ReadRevoked());
        await File.WriteAllBytesAsync(file, Flip(intact, 807));
        files.Install(revoked);
        files.Install((await new CertificateRecords(_cluster.Control).Issued(key).FindAsync(default))!, key, _cluster.Time.GetUtcNow());
        Assert.That(await File.ReadAllBytesAsync(file), Is.EqualTo(intact));
    }

    [Test]
    public void An_earlier_list_does_not_replace_a_damaged_record_of_revocations()
    {
        var (file, files) = (Path.Combine(Member.Root, "revoked.json"), _cluster.FilesOf("b"));
        var earlier = files.ReadRevoked();
        using var authority = files.OpenAuthority(InvitingCluster.Secret);
        var later = authority.Revoke(earlier, [new RevokedMachine("c", "its key", [])], _cluster.Time.GetUtcNow());
        files.Install(later);
        File.WriteAllBytes(file, Flip(File.ReadAllBytes(file), 807));

        Assert.That(() => files.Install(earlier), Throws.TypeOf<StartException>().With.Message.Contains($"{file} is damaged"));
        Assert.That(File.ReadAllBytes(Member.RevocationFile), Is.EqualTo(later.List.ToArray()));
        files.Install(later);
        Assert.That(files.ReadRevoked().Keys, Is.EquivalentTo(later.Keys));
    }

    [Test]
    public void The_damaged_certificate_of_a_former_node_is_ignored()
    {
        File.WriteAllText(Path.Combine(Member.Root, "node7.crt"), "damaged");
        Assert.That(FindLoss(), Is.Null);
        Assert.That(_cluster.FilesOf("b").RenewIfExpired(_identity.Own, InvitingCluster.Secret, _cluster.Time.GetUtcNow()), Is.False);
    }

    private static byte[] Flip(byte[] intact, int bit)
    {
        var damaged = intact.ToArray();
        damaged[bit / 8] ^= (byte)(1 << (bit % 8));
        return damaged;
    }

    private void AssertFound(string name, int firstByte, int bitsApart)
    {
        var file = Path.Combine(Member.Root, name);
        var (intact, key, missed) = (File.ReadAllBytes(file), ReadKey(), new List<int>());
        try
        {
            for (var bit = intact.Length * 8 - 1; bit >= firstByte * 8; bit -= bitsApart)
            {
                File.WriteAllBytes(file, Flip(intact, bit));
                var isRight = FindLoss()?.Contains($"{file} is damaged", StringComparison.Ordinal) ?? (file == Member.KeyFile && ReadKey().SequenceEqual(key));
                if (!isRight) missed.Add(bit);
            }
        }
        finally
        {
            File.WriteAllBytes(file, intact);
        }

        Assert.That(missed, Is.Empty);
    }

    // A few bits of its file, such as those of the version, do not change the key.
    private byte[] ReadKey()
    {
        using var key = _cluster.FilesOf("b").LoadOrCreateKey();
        return key.ExportParameters(includePrivateParameters: true).D!;
    }

    private string? FindLoss()
    {
        try
        {
            return LostMachineFile.Describe(Member);
        }
        catch (StartException refusal)
        {
            return refusal.Message;
        }
    }
}
