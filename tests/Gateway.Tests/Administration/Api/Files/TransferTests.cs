using System.IO.Pipelines;
using System.Net.Http.Headers;
using Gateway.Administration.Api.Access;
using Gateway.Identity.Users;
using Gateway.SmbClient;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Administration.Api.Files;

public sealed class TransferTests : ApiFixture
{
    private const string Content = "volumes/files/content?path=";

    protected override LogLevel LogLevel => LogLevel.Information;

    [OneTimeSetUp]
    public Task PutDigits() => AskAsync($"PUT {Content}/digits", new StringContent("0123456789"));

    [TestCase("bytes=2-4", 206, "bytes 2-4/10", "234")]
    [TestCase("bytes=7-", 206, "bytes 7-9/10", "789")]
    [TestCase("bytes=-2", 206, "bytes 8-9/10", "89")]
    [TestCase("bytes=-20", 206, "bytes 0-9/10", "0123456789")]
    [TestCase("bytes=8-9223372036854775807", 206, "bytes 8-9/10", "89")]
    [TestCase("bytes=10-", 416, "bytes */10", null)]
    [TestCase("bytes=-0", 416, "bytes */10", null)]
    [TestCase("bytes=0-1,4-5", 200, "", "0123456789")]
    [TestCase("lines=1-2", 200, "", "0123456789")]
    public async Task A_download_has_the_range_that_was_asked_for(string range, int status, string contentRange, string? text)
    {
        using var response = await GetAsync(HttpMethod.Get, "/digits", ("Range", range));
        Assert.That(((int)response.StatusCode, $"{response.Content.Headers.ContentRange}"), Is.EqualTo((status, contentRange)));
        if (text is not null) Assert.That(await response.Content.ReadAsStringAsync(), Is.EqualTo(text));
    }

    [Test]
    public async Task A_download_goes_on_only_in_the_same_version()
    {
        await AskAsync($"PUT {Content}/versions", new StringContent("old"));
        using var head = await GetAsync(HttpMethod.Head, "/versions");
        async Task<string> GoOnAsync()
        {
            using var response = await GetAsync(HttpMethod.Get, "/versions", ("Range", "bytes=1-"), ("If-Range", head.Headers.ETag!.Tag));
            return await response.Content.ReadAsStringAsync();
        }

        Assert.That((head.Content.Headers.ContentLength, await GoOnAsync()), Is.EqualTo((3, "ld")));
        await AskAsync($"PUT {Content}/versions&replace=true", new StringContent("new"));
        Assert.That(await GoOnAsync(), Is.EqualTo("new"));
    }

    [Test]
    public async Task A_download_has_its_name_in_both_forms()
    {
        var path = Uri.EscapeDataString("/Bär \"1\".txt");
        await AskAsync($"PUT {Content}{path}", new StringContent(""));
        using var response = await GetAsync(HttpMethod.Get, path);
        Assert.That(
            response.Content.Headers.NonValidated["Content-Disposition"].ToString(),
            Is.EqualTo("attachment; filename=\"B_r _1_.txt\"; filename*=UTF-8''B%C3%A4r%20%221%22.txt"));
    }

    [Test]
    public async Task A_piece_is_not_taken_for_the_file()
    {
        using var piece = new StringContent("xx") { Headers = { ContentRange = new ContentRangeHeaderValue(2, 3, 10) } };
        Assert.That(await StatusAsync($"PUT {Content}/digits&replace=true", piece), Is.EqualTo(400));
        Assert.That(await ReadAsync("/digits"), Is.EqualTo("0123456789"u8.ToArray()));
    }

    [Test]
    public async Task A_replaced_file_keeps_owner_and_streams_and_needs_the_right_to_write_it()
    {
        var token = await AddPersonAsync("writer", "operator");
        using var nfs = Mount();
        using var smb = OpenSmb("writer");
        var team = nfs.MkDir(nfs.Root, "team", mode: 0x1FF).Handle!.Value;
        nfs.Create(team, "shared", mode: 0x1B6);
        nfs.Create(team, "read-only", mode: 0x1A4);
        smb.WriteAll(@"team\shared:tags", "red"u8);

        var held = smb.CreateFile(@"team\shared", share: 3);
        Assert.That(await StatusAsync($"PUT {Content}/team/shared&replace=true", new StringContent("new"), token), Is.EqualTo(409));
        smb.CloseFile(held);
        Assert.That(await StatusAsync($"PUT {Content}/team/read-only&replace=true", new StringContent("new"), token), Is.EqualTo(403));
        await AskAsync($"PUT {Content}/team/shared&replace=true", new StringContent("new"), token);

        var items = (await AskAsync("GET volumes/files/files?path=/team"))["items"]!.AsArray();
        Assert.That(items.Select(one => $"{one!["name"]} {one["owner"]} {one["bytes"]}"), Is.EquivalentTo(["shared root 3", "read-only root 0"]));
        Assert.That(smb.ReadAll(@"team\shared:tags", 10), Is.EqualTo("red"u8.ToArray()));
    }

    [Test]
    public async Task A_broken_upload_leaves_the_old_file_and_a_line_in_the_log()
    {
        await AskAsync("POST volumes/files/directories?path=/broken");
        await AskAsync($"PUT {Content}/broken/f", new StringContent("old"));
        var body = new Pipe();
        var upload = SendAsync($"PUT {Content}/broken/f&replace=true", new StreamContent(body.Reader.AsStream()));
        await body.Writer.WriteAsync(new byte[2 << 20]);
        await UntilAsync(async () => (await SizesAsync("/broken")).Count == 2);

        await body.Writer.CompleteAsync(new IOException("the cable is pulled"));

        await Assert.ThatAsync(() => upload, Throws.Exception);
        await UntilAsync(() => Task.FromResult(ReadLog().Contains("The upload of files:/broken/f by 127.0.0.1 was interrupted")));
        Assert.That(await SizesAsync("/broken"), Is.EqualTo([3]));
    }

    [Test]
    public async Task An_upload_outlives_the_loss_of_the_volume()
    {
        await AskAsync("POST volumes/files/directories?path=/patient");
        var bytes = new byte[(9 << 20) + 5];
        TestContext.CurrentContext.Random.NextBytes(bytes);
        var body = new Pipe();
        var upload = SendAsync($"PUT {Content}/patient/f", new StreamContent(body.Reader.AsStream()));
        await body.Writer.WriteAsync(bytes.AsMemory(0, 3 << 20));
        await UntilAsync(async () => await SizesAsync("/patient") is [> 0]);

        await AskAsync("POST volumes/files/abandon");
        await Task.WhenAny(upload, body.Writer.WriteAsync(bytes.AsMemory(3 << 20)).AsTask());
        await body.Writer.CompleteAsync();

        using var response = await upload;
        Assert.That(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        Assert.That(await ReadAsync("/patient/f"), Is.EqualTo(bytes));
    }

    private string ReadLog() => string.Concat(Directory.GetFiles(Path.Combine(Options.Process.DataDirectory, "logs")).Select(File.ReadAllText));

    private async Task<List<long>> SizesAsync(string directory) =>
        [.. (await AskAsync($"GET volumes/files/files?path={directory}"))["items"]!.AsArray().Select(one => (long)one!["bytes"]!)];

    private async Task<byte[]> ReadAsync(string path)
    {
        using var response = await GetAsync(HttpMethod.Get, path);
        return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
    }

    private async Task<HttpResponseMessage> GetAsync(HttpMethod method, string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, Content + path);
        var identity = new ApiIdentity(IdentityKind.Machine, "test", Role.Administrator);
        request.Headers.Authorization = new("Bearer", new TokenSeal(Secret, TimeProvider.System).SealBriefly(identity));
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return await Http.SendAsync(request);
    }
}
