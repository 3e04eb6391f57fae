using System.Text;
using Gateway.Administration.Importing;
using Gateway.Administration.Operations.Sharing;
using Gateway.Cluster.Records;
using Gateway.Nfs.Exports;
using Gateway.Settings;
using Gateway.Tests.Cli;
using Microsoft.Extensions.Configuration;

namespace Gateway.Tests.Nfs.Protection;

public sealed class ProtectionSettingTests : CommandFixture
{
    [Test]
    public async Task Protection_stays_until_it_is_removed_by_name()
    {
        await RunAsync("export add /hr --directory hr --client 10.0.0.7 --client 127.0.0.1 --security krb5p,krb5i --tls certificate");
        Assert.That(Errors, Does.Contain("/files reach files of /hr without a Kerberos ticket").And.Contain("domain join").And.Contain("--nfs-client-ca"));
        await UntilAsync(async () => $"{await AskAsync("GET volumes/files/mounts")}".Contains("sec=krb5i,xprtsec=mtls 127.0.0.1:/hr"));
        Assert.That($"{await AskAsync("GET health")}", Does.Contain("no client can use Kerberos"));
        await AskAsync("PUT exports?path=/hr", new { directory = "hr", clients = new[] { new { match = "10.0.0.8" } } });
        await AskAsync("PATCH exports?path=/hr", new { security = (string?)null, tls = (string?)null });
        await RunAsync("export set /hr --client 10.0.0.9");
        await RunAsync("export set /hr --security krb6", code: 2);
        foreach (var wrong in new string[][] { [], ["krb5,krb5i"], ["none"] })
            Assert.That(await StatusAsync("PATCH exports?path=/hr", new { security = wrong }), Is.AnyOf(400, 409));

        Assert.That(await RunAsync("export show /hr"), Does.EndWith("security: krb5i,krb5p\ntls: certificate"));
        Assert.That(
            await RunAsync("export set /hr --security sys --tls offered"),
            Does.EndWith("removed: the need for a Kerberos ticket\nremoved: the need for a client certificate"));
        Assert.That(await RunAsync("certificate --nfs"), Does.StartWith("-----BEGIN CERTIFICATE"));
    }

    [TestCase("'security': ['sys'], 'tls': 'offered'", "")]
    [TestCase("'security': ['krb5p']", "sec=krb5p")]
    [TestCase("'tls': 'required'", "xprtsec=tls")]
    public void Only_protection_needs_format_6(string fields, string options)
    {
        var json = SharingRecords.Write(Configure(fields));
        Assert.That(SharingRecords.ReadExports(new(1, json)).Single().Protection().MountOptions, Is.EqualTo(options));
        Assert.That(RecordNeeds.OfChange(ExportsRecord.Key, null, json).Sum(need => need.Format), Is.EqualTo(options == "" ? 0 : 6));
    }

    [Test]
    public void A_mistake_in_the_file_is_not_the_default(
        [Values("'security': []", "'security': ''", "'security': 'krb5'", "'security': ['krb']", "'security': [null]", "'tls': ''", "'tls': true")] string fields) =>
        Assert.Throws<SettingException>(() => Configure(fields));

    [TestCase("*(rw,sec=krb5p:krb5i,xprtsec=tls:mtls)", "security: krb5i,krb5p|tls: required")]
    [TestCase("-sec=krb5 10.0.0.7 10.0.0.8(xprtsec=none:tls)", "security: krb5")]
    [TestCase("10.0.0.7(sec=sys:krb5) *(sec=krb5,xprtsec=mtls)", "security: krb5|tls: certificate")]
    [TestCase("10.0.0.7(rw) *(sec=krb5)", null)]
    [TestCase("*(sec=sys,ro,sec=krb5,rw)", null)]
    [TestCase("*(xprtsec=ssl)", null)]
    public void An_import_is_never_weaker(string clients, string? expected)
    {
        var item = ExportsFile.Read($"/srv/a {clients}").Single();
        Assert.That(item.Refusal is null ? string.Join('|', item.Protection!.Describe()) : null, Is.EqualTo(expected));
    }

    [TestCase("", 1)]
    [TestCase("hr/inner", 1)]
    [TestCase(".snapshots/mon/hr", 1)]
    [TestCase(".snapshots", 1)]
    [TestCase("hr2", 0)]
    public void A_weaker_export_of_the_same_files_is_a_warning_for_both(string directory, int count)
    {
        var weak = ExportOptions.Default("files") with { Directory = directory };
        ExportOptions[] both = [weak, weak with { Path = "/hr", Directory = "hr", Security = [ExportFlavor.Krb5] }];
        foreach (var changed in both) Assert.That(SharingReview.Of(null, changed, both).Warnings, Has.Exactly(count).Contains("without a Kerberos ticket"));
    }

    private static IReadOnlyList<ExportOptions> Configure(string fields)
    {
        using var file = new MemoryStream(Encoding.UTF8.GetBytes($"{{'exports': [{{'path': '/a', {fields}}}]}}".Replace('\'', '"')));
        return ExportSettings.Read(new ConfigurationBuilder().AddJsonStream(file).Build(), "files");
    }
}
