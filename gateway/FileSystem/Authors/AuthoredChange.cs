using Gateway.FileSystem.Tables;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Authors;

/// <summary>
/// The rows as a mutation sees them while authors are recorded. Every change of a file, of its names or of its attributes writes or deletes
/// the row of its inode. So watching these rows finds all that the author has changed. Sequencer only.
/// </summary>
/// <param name="author">The default for work that finishes an earlier change. It records nothing.</param>
internal sealed class AuthoredChange(MutationContext rows, Author author, SaveBursts bursts, RecentReads reads)
    : ForwardingContext(rows), IContentFates
{
    private readonly List<ulong> _changed = [];

    public override void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        NoteChanged(key);
        base.Put(key, value);
    }

    public override void Delete(ReadOnlySpan<byte> key)
    {
        NoteChanged(key);
        base.Delete(key);
    }

    /// <summary>Call after the mutation has made its changes.</summary>
    public void Record()
    {
        foreach (var number in _changed)
        {
            var known = Authorship.Read(this, number);
            if (known.Author == author.Id) continue;

            // The author of a new file counts as its writer, which saves a second change of the row when it writes.
            var exists = InodeRows.TryGet(this, number, out var inode);
            var writer = known == default && exists && inode.Used == 0 ? author.Id : known.Writer;
            if (exists || Tombstone.TryGet(this, number, out _)) Put(number, known with { Writer = writer });
        }
    }

    /// <summary>Call before bytes are attached to a file.</summary>
    /// <param name="isMixed">Other authors have written some of these bytes.</param>
    public void NoteWrite(ulong file, in Inode inode, bool isMixed)
    {
        var known = Authorship.Read(this, file);
        var writer = isMixed ? Authorship.Several
            : inode.Used == 0 ? author.Id
            : known.IsWrittenBy(author, inode) ? known.Writer
            : Authorship.Several;
        if (writer != known.Writer) Put(file, known with { Writer = writer, IsScratch = false });
        if (isMixed || bursts.Find(file)?.Author != author.Id) bursts.End(file);
    }

    /// <summary>Call when a new slice has been attached to a file, and only this author has written it.</summary>
    public void NoteSlice(ulong file, SliceRef slice)
    {
        if (bursts.Continue(file, author.Id) is { } burst) bursts.Add(burst, slice);
    }

    /// <summary>Call before a file shares a slice with another one, whose history may need that slice.</summary>
    public void NoteShared(ulong file)
    {
        bursts.End(file);
        var known = Authorship.Read(this, file);
        if (known.Writer != Authorship.Several && (known.IsScratch || InodeRows.TryGet(this, file, out _)))
            (known with { Writer = Authorship.Several, IsScratch = false }).Put(this, file);
    }

    /// <summary>Call when a client removes a name to delete the file. One that was copied is protected like one that was cloned.</summary>
    public void NoteUnlinked(ulong file, in Inode inode, ulong directory, ReadOnlySpan<byte> name)
    {
        if (FindOwnContent(file, inode) is not null && NamedCopies.Exist(this, directory, name, inode.Size)) NoteShared(file);
    }

    /// <summary>Call when a file loses its last name, and no other file gets that.</summary>
    public void NoteDeleted(ulong file, in Inode inode)
    {
        // The last version of a deleted file is never one between two others.
        bursts.End(file);
        if (FindOwnContent(file, inode) is { } known) Put(file, known with { Writer = author.Id, IsScratch = true });
    }

    /// <summary>Call when a file loses its last name to another one, or by a job such as a restore, which must be undone whole.</summary>
    /// <param name="successor">The file that gets the name; 0 if that is not a save.</param>
    public void NoteReplaced(ulong file, ulong successor)
    {
        if (bursts.Find(file)?.Author != author.Id || successor == 0) bursts.End(file);
        if (bursts.Find(successor) is { } next && next.Author == author.Id) next.Succeed(bursts.Find(file));
    }

    public ContentFate FateOf(ulong file)
    {
        // A file that its writer has read may have been copied, encrypted or packed. Its deletion is then no sign that it is worthless.
        var known = Authorship.Read(this, file);
        if (known.IsScratch && !reads.WasReadLately(file, known, ClockNanoseconds)) return new(RetentionClass.ScratchOf(known.Writer));

        var isSave = author.Id != 0 && InodeRows.TryGet(this, file, out _);
        return new(RetentionClass.Protected, isSave ? bursts.Continue(file, author.Id) : bursts.Find(file));
    }

    /// <summary>Null unless the file has content, and this author has written all of it.</summary>
    private Authorship? FindOwnContent(ulong file, in Inode inode) =>
        inode is { IsFile: true, Used: > 0 } && Authorship.Read(this, file) is var known && known.IsWrittenBy(author, inode) ? known : null;

    private void Put(ulong number, Authorship row)
    {
        AuthorRows.Add(this, author);
        (row with { Author = author.Id }).Put(this, number);
    }

    // A restore changes hundreds of inodes in one mutation, so only repeats in a row are left out.
    private void NoteChanged(ReadOnlySpan<byte> key)
    {
        if (author.Id == 0 || key[0] != RowKeys.InodePrefix) return;
        var number = RowKeys.FirstNumber(key);
        if (_changed.Count == 0 || _changed[^1] != number) _changed.Add(number);
    }
}
