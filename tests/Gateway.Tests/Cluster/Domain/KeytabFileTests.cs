using System.Text;
using Gateway.Cluster.Domain;
using Gateway.Protocol.Kerberos;
using Gateway.Tests.Identity.Kerberos;

namespace Gateway.Tests.Cluster.Domain;

public sealed class KeytabFileTests
{
    private static readonly KeytabEntry Key = TestRealm.Key;
    private static readonly KeytabEntry Other = Key with { Key = new byte[32] };
    private static readonly KeytabEntry Rc4 = Key with { Type = 23, Key = new byte[16] };

    [Test]
    public void Only_the_newest_AES_keys_of_the_cluster_are_taken()
    {
        KeytabEntry[] keys =
        [
            Key, Rc4, Key with { Version = 300 }, Key with { Version = 2 }, Key with { Name = "FILES$" },
            Other with { Name = "ann" }, Other with { Name = "HTTP/files.corp.test" }, Other with { Name = "host/m1.corp.test" },
        ];
        var file = KeytabFile.Parse(Keytab.Write(keys), []);

        Assert.That(file.Names.Single(), Is.EqualTo("files.corp.test"));
        Assert.That(string.Join(", ", file.Keys.Select(key => $"{key.Name} {key.Version}")), Is.EqualTo("FILES$ 1, cifs/files.corp.test 300, cifs/files.corp.test 2"));
    }

    [Test]
    public void An_account_alone_gets_the_given_name() =>
        Assert.That(KeytabFile.Parse(Keytab.Write([Key with { Name = "FILES$" }]), ["NAS"]).Names.Single(), Is.EqualTo("nas.corp.test"));

    [Test]
    public void A_useless_file_is_explained()
    {
        (byte[] File, string Words)[] cases =
        [
            ([], "not a keytab"), (Keytab.Write([Key])[..^9], "damaged"), (Keytab.Write([Rc4]), "no AES"),
            (Keytab.Write([Key with { Key = new byte[5] }]), "no AES"), (Keytab.Write([Key, Key with { Realm = "B" }]), "one realm"),
            (Keytab.Write([Key with { Name = "FILES$" }]), "--name"), (Keytab.Write(Enumerable.Repeat(Key, 200)), "too many"),
            (Encoding.ASCII.GetBytes(Convert.ToBase64String(Keytab.Write([Key])) + "\r\n"), "Base64"),
        ];
        foreach (var (file, words) in cases) Assert.That(() => KeytabFile.Parse(file, []), Fails.With(ErrorCode.Invalid, words));
    }
}
