using System.Text;
using Gateway.FileSystem;

namespace Gateway.Tests.FileSystem.Quotas;

// Trees to restore, and what to compare them by.
public abstract partial class QuotaFixture
{
    protected async Task<InodeId> MakeTeamAsync()
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team", mode: 0x1F8);
        var plans = await MakeDirectoryAsync(team, "plans");
        await MakeDirectoryAsync(plans, "empty");
        var file = await CreateAsync(plans, "a", mode: 0x180);
        await WriteAsync(file, 0, Bytes("text"));
        await OkAsync(Tree.Names.LinkAsync(file, team, "b"u8.ToArray(), Root));
        await MakeStreamAsync(file, "note", Bytes("of a"));
        Made(await Tree.Inodes.MakeSymbolicLinkAsync(team, "link"u8.ToArray(), "plans/a"u8.ToArray(), Mode(0x1FF), Root));
        var large = await CreateAsync(team, "large");
        await WriteAsync(large, 0, Pattern(1, 200_000));
        await WriteAsync(large, 300_000, Pattern(2, 3_000));
        Made(await Tree.Inodes.CreateAsync(team, "Plan.TXT"u8.ToArray(), CreateMode.Guarded, Mode(0x1FF), 0, Root));
        return team;
    }

    /// <summary>Everything that a user sees of a tree, a line for each name.</summary>
    protected async Task<string> DescribeAsync(InodeId directory)
    {
        var text = new StringBuilder();
        await AddAsync(directory, "");
        return text.ToString();

        async Task AddAsync(InodeId inode, string path)
        {
            var found = await AttributesAsync(inode);
            var content = found.Type switch
            {
                InodeType.File => Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(await ReadAsync(inode, 0, 400_000))),
                InodeType.SymbolicLink => Encoding.UTF8.GetString((await Tree.Links.ReadAsync(inode, Root)).Target.Span),
                _ => "",
            };
            var times = path.Length == 0 ? "" : $"{found.ModifyTime}";
            text.AppendLine($"{path} {found.Type} {found.Mode:x} {found.Uid} {found.Links} {found.Size} {found.Used} {times} {content}");
            foreach (var stream in found.HasStreams ? (await Tree.Streams.ListAsync(inode)).Streams : [])
                text.AppendLine($"{path}:{Encoding.UTF8.GetString(stream.Name.Span)} {stream.Size}");
            if (found.Type != InodeType.Directory) return;

            foreach (var name in (await ListAsync(inode)).Select(entry => entry.Name).Where(name => name is not ("." or "..")).Order())
                await AddAsync(await FindAsync(inode, name), $"{path}/{name}");
        }
    }

    protected async Task RemoveAllAsync(InodeId directory, string name)
    {
        var inode = await FindAsync(directory, name);
        if ((await AttributesAsync(inode)).Type == InodeType.Directory)
        {
            foreach (var (below, _) in await ListAsync(inode))
            {
                if (below is not ("." or "..")) await RemoveAllAsync(inode, below);
            }
        }

        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes(name), inode, Root));
    }

    protected async Task<long> CountInodesAsync()
    {
        var counts = (await Tree.Attributes.GetStatisticsAsync(Tree.Root, Caller.Root)).Statistics;
        return counts.TotalInodes - counts.FreeInodes;
    }
}
