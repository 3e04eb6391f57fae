using System.Buffers.Binary;
using System.Text;
using Gateway.Replication.Rows;

namespace Gateway.RowsBench;

/// <summary>
/// Adds copies of the small file <c>/model</c> below <c>/many</c>, straight into the rows of a stopped gateway (file-system-rows.md). Its next
/// start writes them into two checkpoints.
/// </summary>
internal sealed class GeneratedFiles(LmdbRowStore rows)
{
    public const int PerDirectory = 1000;

    private const int WordsAt = 72;
    private const int LinksAt = 20;
    private const ulong FirstCookie = 3;

    private readonly RowBatchWriter _batch = new();

    public static string DirectoryName(int file) => $"folder-{file / PerDirectory:d6}";

    public static string FileName(int file) => $"document-{file % PerDirectory * 7919 % PerDirectory:d6}.txt";

    public static void Write(string directory, int files)
    {
        using var rows = LmdbRowStore.Open(directory);
        var position = rows.Applied;
        new GeneratedFiles(rows).Add(files);
        rows.DoubtCheckpoints(position.Index);
        rows.Apply(default, position);
        if (!rows.FlushAsync().Result) throw new IOException("The rows were not written.");
        Console.WriteLine($"{files:N0} files, {rows.Count:N0} rows, {rows.UsedBytes / files} B a file on the disk");
    }

    private static byte[] Little(ulong number) => BitConverter.GetBytes(number);

    private static byte[] Big(ulong number) => Little(BinaryPrimitives.ReverseEndianness(number));

    private static byte[] Key(char kind, ulong number, params byte[] rest) => [(byte)kind, .. Big(number), .. rest];

    private static byte[] DirectoryRow(byte[] model, ulong parent, int entries, int directories)
    {
        byte[] row = [.. model[..WordsAt], .. Little(parent), .. Little((ulong)entries), .. Little(FirstCookie + (ulong)entries), .. model[(WordsAt + 24)..]];
        BinaryPrimitives.WriteInt32LittleEndian(row.AsSpan(LinksAt), 2 + directories);
        return row;
    }

    private void Add(int files)
    {
        var (top, model) = (Find("many"), Find("model"));
        var (folderRow, fileRow, counters) = (Get(Key('I', top)), Get(Key('I', model)), Get("#"u8));
        var size = Big(BitConverter.ToUInt64(fileRow, 24));
        var (extent, first) = (Get(Key('C', model, size)), BitConverter.ToUInt64(counters, 1));
        var (next, folders) = (first, files / PerDirectory);
        for (var at = 0; at < folders; at++)
        {
            var folder = next++;
            Link(top, at, DirectoryName(at * PerDirectory), folder, DirectoryRow(folderRow, top, PerDirectory, 0));
            for (var file = 0; file < PerDirectory; file++, next++)
            {
                Link(folder, file, FileName(file), next, fileRow);
                _batch.Put(Key('C', next, size), extent);
            }

            Apply();
        }

        _batch.Put(Key('I', top), DirectoryRow(folderRow, 1, folders, folders));
        _batch.Put("#"u8, [1, .. Little(next), .. Little(BitConverter.ToUInt64(counters, 9) + next - first)]);
        Apply();
    }

    private void Link(ulong parent, int entry, string text, ulong inode, byte[] row)
    {
        var (name, cookie, type) = (Encoding.ASCII.GetBytes(text), FirstCookie + (ulong)entry, row[1]);
        _batch.Put(Key('I', inode), row);
        _batch.Put(Key('N', parent, name), [1, type, .. Little(inode), .. Little(cookie)]);
        _batch.Put(Key('D', parent, Big(cookie)), [1, type, .. Little(inode), .. name]);
        _batch.Put(Key('B', inode), [1, .. Little(parent), .. Little(cookie)]);
    }

    private void Apply()
    {
        rows.Apply(new RowBatchReader(_batch.Written), default);
        _batch.Clear();
    }

    private ulong Find(string name) => BitConverter.ToUInt64(Get(Key('N', 1, Encoding.ASCII.GetBytes(name))), 2);

    private byte[] Get(ReadOnlySpan<byte> key)
    {
        using var snapshot = rows.OpenSnapshot();
        return snapshot.TryGet(key, out var value) ? value.ToArray() : throw new InvalidDataException($"The row {Convert.ToHexString(key)} is missing.");
    }
}
