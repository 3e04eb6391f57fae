using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.MacOS;

/// <summary>A Mac sends only composed names. rsync from a Mac stores decomposed ones.</summary>
public sealed class DecomposedNameTests : MacHost
{
    private const string Stored = "Re\u0301sume\u0301";
    private const string Sent = "R\u00E9sum\u00E9";

    [TestCase(Stored, Sent)]
    [TestCase(Stored, "R\u00C9SUM\u00C9")]
    [TestCase("R\u00E9sume\u0301", Sent)]
    [TestCase("Vie\u0323\u0302t", "Vi\u1EC7t")]
    [TestCase("\u1112\u1161\u11AB", "\uD55C")]
    [TestCase("\u304B\u3099", "\u304C")]
    [TestCase("\u03B1\u0313\u0301\u0345", "\u1F84")]
    [TestCase("\u0B95\u0BC6\u0BBE", "\u0B95\u0BCA")]
    public async Task A_listed_name_can_be_looked_up_and_opened(string stored, string sent)
    {
        Assert.That(Mac.Exists(sent), Is.False);
        await StoreAsync(stored);
        Assert.That(List(Mac, "", sent).Keys, Is.EqualTo(new[] { stored }));
        Assert.That(Mac.Exists(sent));
        Assert.That(TryOpen(Mac, sent, disposition: 2), Is.EqualTo(NtStatus.ObjectNameCollision));
        Assert.That(Alice.Exists(sent), Is.False, "other clients can send both forms");
    }

    [Test]
    public void Each_form_is_its_own_file_if_both_exist()
    {
        Alice.WriteAll(Stored, "old"u8);
        Alice.WriteAll(Sent, "new"u8);
        Assert.That(Mac.ReadAll(Sent, 3), Is.EqualTo("new"u8.ToArray()));
    }

    [Test]
    public void A_file_in_such_a_folder_is_saved_by_rename_and_deleted()
    {
        Alice.CloseFile(Alice.CreateDirectory(Stored));
        Alice.WriteAll($@"{Stored}\{Stored}", "old"u8);
        Mac.WriteAll($@"{Sent}\tmp", "new"u8);
        var file = Mac.CreateFile($@"{Sent}\tmp", Delete, OpenOnly);
        Assert.That(Set(Mac, file, 10, Bodies.RenameContent($@"{Sent}\{Sent}", replace: false)), Is.EqualTo(NtStatus.ObjectNameCollision));
        Assert.That(Set(Mac, file, 10, Bodies.RenameContent($@"{Sent}\{Sent}", replace: true)), Is.EqualTo(NtStatus.Success));
        Mac.CloseFile(file);
        Assert.That(List(Mac, Sent).Keys, Is.EqualTo(new[] { ".", "..", Stored }));
        Assert.That(Alice.ReadAll($@"{Stored}\{Stored}", 3), Is.EqualTo("new"u8.ToArray()));

        Assert.That(TryOpen(Mac, $@"{Sent}\{Sent}", Delete, options: 0x1000), Is.EqualTo(NtStatus.Success));
        Assert.That(List(Mac, Sent), Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Its_handle_is_reconnected_by_the_composed_name()
    {
        Alice.WriteAll(Stored, "x"u8);
        var lease = Bodies.LeaseContext(LeaseKey, 7);
        var file = Persist(Mac, Sent, lease: lease);
        await FailOverAsync();
        Assert.That(Reconnect(Greeted(Enter(9)), file, lease: lease, name: Sent).Status, Is.EqualTo(NtStatus.Success));
    }
}
