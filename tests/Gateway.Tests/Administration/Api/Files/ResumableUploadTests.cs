using System.IO.Pipelines;
using Gateway.Protocol.Nfs3;
using Gateway.Tests.Cli;

namespace Gateway.Tests.Administration.Api.Files;

public sealed class ResumableUploadTests : CommandFixture
{
    private const string Volume = "volumes/files/";

    private string _ann = "";
    private string _bob = "";
    private string _folder = "";

    [OneTimeSetUp]
    public async Task AddUsers() => (_ann, _bob) = (await AddPersonAsync("ann", "operator"), await AddPersonAsync("bob", "operator"));

    [SetUp]
    public void MakeFolder()
    {
        _folder = TestContext.CurrentContext.Test.Name;
        using var nfs = Mount();
        nfs.MkDir(nfs.Root, _folder, mode: 0b111_111_111);
    }

    [Test]
    public async Task An_upload_goes_on_with_the_next_owner_of_the_volume()
    {
        Assert.That(await PutAsync(6, 0, "abc"), Is.EqualTo("3"));
        await AskAsync($"POST {Volume}abandon");
        await UntilAsync(async () => await StatusAsync($"GET {Target(6)}", null, _ann) == 200);

        Assert.That(await AskStateAsync($"GET {Target(6)}"), Is.EqualTo("3"));
        Assert.That(await PutAsync(6, 3, "def"), Is.EqualTo("6 complete"));
        Assert.That((await ListAsync(), await ReadAsync("f", _bob)), Is.EqualTo(("f ann 6", "abcdef")));
    }

    [Test]
    public async Task A_piece_that_breaks_off_is_sent_again()
    {
        const int Size = 3 << 20;
        var body = new Pipe();
        var broken = SendAsync($"PUT {Target(Size)}", new StreamContent(body.Reader.AsStream()), _ann);
        await body.Writer.WriteAsync(new byte[2 << 20]);
        await UntilAsync(async () => await ListAsync() is [_, .., not '0']);
        using (var second = await SendAsync($"PUT {Target(Size)}", new StringContent("x"), _ann)) Assert.That((int)second.StatusCode, Is.EqualTo(429));
        await body.Writer.CompleteAsync(new IOException("the cable is pulled"));
        await Assert.ThatAsync(() => broken, Throws.Exception);

        Assert.That(await AskStateAsync($"GET {Target(Size)}"), Is.EqualTo("0"));
        await UntilAsync(async () => await StatusAsync($"PUT {Target(Size)}", new StringContent(new string('x', Size)), _ann) == 200);
        Assert.That((await ListAsync(), await ReadAsync("f", _ann)), Is.EqualTo(($"f ann {Size}", new string('x', Size))));
    }

    [Test]
    public async Task A_lost_last_response_is_repeated_until_the_file_changes()
    {
        await PutAsync(3, 0, "abc");
        Assert.That(await PutAsync(3, 0, "abc"), Is.EqualTo("3 complete"));

        using var nfs = Mount();
        nfs.Write(nfs.Lookup(nfs.Lookup(nfs.Root, _folder).Handle, "f").Handle, 0, "X"u8, Nfs3Stability.FileSync);
        Assert.That(await StatusAsync($"GET {Target(3)}", null, _ann), Is.EqualTo(409));
        Assert.That(await AskStateAsync($"GET {Target(3)}&replace=true"), Is.EqualTo("0"));
    }

    [Test]
    public async Task Others_can_neither_read_nor_continue_nor_cancel_it()
    {
        await PutAsync(6, 0, "abc");
        var partial = (await ListAsync()).Split(' ')[0];

        Assert.That(await StatusAsync($"GET {Volume}content?path=/{_folder}/{partial}", null, _bob), Is.EqualTo(403));
        Assert.That(await StatusAsync($"PUT {Target(6)}&offset=3", new StringContent("bad"), _bob), Is.EqualTo(409));
        await AskAsync($"DELETE {Target(6)}", null, _bob);
        Assert.That(await ListAsync(), Is.EqualTo($"{partial} ann 3"));

        await AskAsync($"DELETE {Target(6)}", null, _ann);
        Assert.That((await ListAsync(), await AskStateAsync($"GET {Target(6)}")), Is.EqualTo(("", "0")));
    }

    [Test]
    public async Task Each_piece_needs_the_permissions_of_its_time()
    {
        await PutAsync(6, 0, "abc");
        using var nfs = Mount();
        nfs.SetAttributes(nfs.Lookup(nfs.Root, _folder).Handle, new Nfs3SetAttributes { Mode = 0b111_101_101 });
        Assert.That(await StatusAsync($"PUT {Target(6)}&offset=3", new StringContent("d"), _ann), Is.EqualTo(403));
    }

    [Test]
    public async Task A_file_that_appears_meanwhile_is_replaced_only_on_request()
    {
        await PutAsync(6, 0, "abc");
        await AskAsync($"PUT {Volume}content?path=/{_folder}/f", new StringContent("other"), _bob);
        Assert.That(await StatusAsync($"PUT {Target(6)}&offset=3", new StringContent("def"), _ann), Is.EqualTo(409));

        Assert.That(await AskStateAsync($"PUT {Target(6)}&offset=3&replace=true", "def"), Is.EqualTo("6 complete"));
        Assert.That((await ListAsync(), await ReadAsync("f", _bob)), Is.EqualTo(("f bob 6", "abcdef")));
    }

    [Test]
    public async Task A_partial_file_counts_against_the_quota_and_goes_when_that_is_exceeded()
    {
        await AskAsync($"PUT {Volume}quotas/directory?name=/{_folder}", new { hardBytes = 10_000 });
        await PutAsync(20_000, 0, new string('x', 9000));
        Assert.That(await StatusAsync($"PUT {Volume}content?path=/{_folder}/g", new StringContent(new string('x', 9000)), _bob), Is.EqualTo(507));

        Assert.That(await StatusAsync($"PUT {Target(20_000)}&offset=9000", new StringContent(new string('x', 9000)), _ann), Is.EqualTo(507));
        Assert.That(await ListAsync(), Is.Empty);
    }

    [Test]
    public async Task A_partial_file_that_was_cut_begins_again()
    {
        await PutAsync(6, 0, "abc");
        using var nfs = Mount();
        var partial = nfs.Lookup(nfs.Lookup(nfs.Root, _folder).Handle, (await ListAsync()).Split(' ')[0]).Handle;
        nfs.SetAttributes(partial, new Nfs3SetAttributes { Size = 1 });

        Assert.That(await StatusAsync($"PUT {Target(6)}&offset=3", new StringContent("def"), _ann), Is.EqualTo(409));
        await PutAsync(6, 0, "abcdef");
        Assert.That(await ListAsync(), Is.EqualTo("f ann 6"));
    }

    [Test]
    public async Task Wrong_pieces_are_refused()
    {
        Assert.That(await StatusAsync($"PUT {Target(2)}", new StringContent("abc"), _ann), Is.EqualTo(400));
        Assert.That(await StatusAsync($"PUT {Target(2)}&offset=-1", new StringContent("a"), _ann), Is.EqualTo(409));
        Assert.That(await StatusAsync($"PUT {Target(-1)}", new StringContent(""), _ann), Is.EqualTo(400));
        Assert.That(await StatusAsync($"GET {Volume}content?path=/{_folder}/f"), Is.EqualTo(404));
    }

    [Test]
    public async Task The_command_uploads_a_tree_and_says_what_it_has_left_out()
    {
        var local = Directory.CreateDirectory(Path.Combine(Options.Process.DataDirectory, "local"));
        local.CreateSubdirectory("empty");
        var large = new string('x', (16 << 20) + 1);
        await File.WriteAllTextAsync(Path.Combine(local.CreateSubdirectory("a").FullName, "large"), large);
        await File.WriteAllTextAsync(Path.Combine(local.FullName, ".nothing"), "");
        await RunAsync($"file put /{_folder} --from {local}");
        await RunAsync($"file put /{_folder} --from {local}");
        Assert.That((await ListAsync(), await ReadAsync("a/large", null) == large), Is.EqualTo(("a root 4096, empty root 4096, .nothing root 0", true)));

        await File.WriteAllTextAsync(Path.Combine(local.FullName, ".nothing"), "something");
        var link = File.CreateSymbolicLink(Path.Combine(local.FullName, "link"), "a");
        await RunAsync($"file put /{_folder} --from {local}", code: 1);
        Assert.That(Errors, Does.Contain(".nothing already exists").And.Contain("link is a symbolic link"));
        link.Delete();
        await RunAsync($"file put /{_folder} --from {local} --replace");
        Assert.That(await ReadAsync(".nothing", null), Is.EqualTo("something"));
    }

    private string Target(long size) => $"{Volume}uploads/id?path=/{_folder}/f&size={size}";

    private Task<string> PutAsync(long size, long offset, string piece) => AskStateAsync($"PUT {Target(size)}&offset={offset}", piece);

    private async Task<string> AskStateAsync(string operation, string? piece = null)
    {
        var state = await AskAsync(operation, piece is null ? null : new StringContent(piece), _ann);
        return $"{state["received"]}{((bool)state["isComplete"]! ? " complete" : "")}";
    }

    private async Task<string> ListAsync() => string.Join(
        ", ", (await AskAsync($"GET {Volume}entries?path=/{_folder}"))["items"]!.AsArray().Select(one => $"{one!["name"]} {one["owner"]} {one["bytes"]}"));

    private async Task<string> ReadAsync(string name, string? token)
    {
        using var response = await SendAsync($"GET {Volume}content?path=/{_folder}/{name}", null, token);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }
}
