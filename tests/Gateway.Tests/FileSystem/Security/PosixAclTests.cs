using Gateway.FileSystem.Security;

namespace Gateway.Tests.FileSystem.Security;

/// <summary>The validity of POSIX ACLs, and the effect of permission bits on them.</summary>
internal sealed class PosixAclTests
{
    [TestCase("u::rw-,g::r--,o::---", "640")]
    [TestCase("u::rw-,u:1234:rwx,g::r--,m::rwx,o::---", "670")]
    [TestCase("u::rwx,g::r-x,m::r--,o::--x", "741")]
    [TestCase("o::r--,m::rw-,g:7:r--,g:6:---,g::---,u:2:r--,u:1:r--,u::rw-", "664")]
    public void The_bits_of_the_group_show_the_mask(string text, string mode)
    {
        var list = PosixText.Parse(text);
        Assert.That(Convert.ToString(list.Mode, 8), Is.EqualTo(mode));
        Assert.That(PosixText.Parse(list.ToString()), Is.EqualTo(list), "sorted");
    }

    [TestCase("", Description = "nothing")]
    [TestCase("u::rwx,g::rwx", Description = "no others")]
    [TestCase("g::rwx,o::rwx", Description = "no owner")]
    [TestCase("u::rwx,o::rwx", Description = "no owning group")]
    [TestCase("u::rwx,g::rwx,o::rwx,o::rwx", Description = "twice")]
    [TestCase("u::rwx,u:5:r--,u:5:rw-,g::rwx,m::rwx,o::rwx", Description = "a user twice")]
    [TestCase("u::rwx,u:5:r--,g::rwx,o::rwx", Description = "no mask")]
    [TestCase("u::rwx,g::rwx,g:5:r--,o::rwx", Description = "no mask")]
    public void What_is_no_list_is_refused(string text) => Assert.That(PosixText.TryParse(text, out _), Is.False);

    [Test]
    public void Odd_entries_are_refused()
    {
        var minimal = PosixAcl.OfMode(0x1FF).Entries.ToArray();
        Assert.That(PosixAcl.TryMake([.. minimal, new PosixEntry((PosixTag)3, 0)], out _), Is.False);
        Assert.That(PosixAcl.TryMake([.. minimal, new PosixEntry(PosixTag.Mask, 8)], out _), Is.False);
    }

    [TestCase(PosixAcl.EntriesMax, true)]
    [TestCase(PosixAcl.EntriesMax + 1, false)]
    public void Lists_are_bounded(int count, bool accepted)
    {
        var named = Enumerable.Range(0, count - 4).Select(id => new PosixEntry(PosixTag.User, 4, (uint)id));
        Assert.That(
            PosixAcl.TryMake([.. PosixAcl.OfMode(0).Entries, new PosixEntry(PosixTag.Mask, 7), .. named], out _), Is.EqualTo(accepted));
    }

    [TestCase("u::rw-,g::r--,o::---", 0x1FF, "u::rwx,g::rwx,o::rwx")]
    [TestCase("u::rw-,u:5:rwx,g::r--,m::rwx,o::---", 0x1E0, "u::rwx,u:5:rwx,g::r--,m::r--,o::---")]
    [TestCase("u::rw-,g::r--,m::rwx,o::---", 0x000, "u::---,g::r--,m::---,o::---")]
    public void Chmod_sets_the_mask_where_there_is_one(string before, int mode, string after) =>
        Assert.That(PosixText.Parse(before).WithMode((uint)mode).ToString(), Is.EqualTo(after));
}
