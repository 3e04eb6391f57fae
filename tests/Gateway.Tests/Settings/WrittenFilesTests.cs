using System.Text;
using Gateway.Cli;
using Gateway.Cli.Deployment;
using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Gateway.Settings;

namespace Gateway.Tests.Settings;

/// <summary>Files as people save them are read the same in each encoding, or the error says what is wrong.</summary>
public sealed class WrittenFilesTests
{
    private const string Settings =
        """{ "id": "gw1", "shares": [ { "name": "Büro", "comment": "Für_alle" } ], "exports": [ { "path": "/büro" } ] }""";

    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(false), new UTF8Encoding(true), new UnicodeEncoding(false, true), new UnicodeEncoding(true, true),
        new UnicodeEncoding(false, false), new UnicodeEncoding(true, false), new UTF32Encoding(false, true), new UTF32Encoding(true, true),
    ];

    private string _directory = "";

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("nasgate-written").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [TestCaseSource(nameof(Encodings))]
    public void All_forms_of_unicode_are_read(Encoding encoding)
    {
        var file = SettingSources.Open(Write(Settings.Replace(" ", "\r\n", StringComparison.Ordinal), encoding), _ => null).File!;
        Assert.That(file["id"], Is.EqualTo("gw1"));
        Assert.That(file["shares:0:name"], Is.EqualTo("Büro"));
        Assert.That(ExportSettings.Read(file, "files")[0].Path, Is.EqualTo("/büro"));
    }

    [Test]
    public void A_code_page_is_refused_with_the_line()
    {
        var path = Write(Settings.Replace(" \"sh", "\n\"sh", StringComparison.Ordinal), Encoding.Latin1);
        Assert.That(() => SettingSources.Open(path, _ => null), Throws.TypeOf<SettingException>().With.Message.Contains("line 2").And.Message.Contains("UTF-8"));
        Assert.That(() => ClusterFile.Read(path), Throws.TypeOf<StartException>().With.Message.Contains("line 2"));
    }

    [Test]
    public void What_is_null_is_left_out_and_a_whole_number_is_one()
    {
        var file = SettingSources.Open(
            Write(
                """
                { // for the office
                  "nfsPort": 2049.0, "id": null,
                  "shares": [ { "name": "a", "comment": null, "hide": null, "readOnly": null } ],
                  "exports": [ { "path": "/a", "volume": null, "clients": [ { "match": "*", "anonymousUserId": 65534.0, "squash": null } ] }, ],
                }
                """,
                new UTF8Encoding(false)),
            _ => null);
        Assert.That(file.Find("nfs-port").Text, Is.EqualTo("2049"));
        Assert.That(file.Find("id").Text, Is.Null);
        Assert.That(SettingSection.ReadList<ShareOptions>(file.File!.GetSection("shares")), Has.One.EqualTo(new ShareOptions { Name = "a" }));
        var export = ExportSettings.Read(file.File, "files").Single();
        Assert.That(export.Volume, Is.EqualTo("files"));
        Assert.That(export.Clients.Single().AnonymousUserId, Is.EqualTo(65534));
    }

    [Test]
    public async Task A_share_is_called_as_clients_ask_for_it()
    {
        var data = Path.Combine(_directory, "data");
        SharedSecret.LoadOrCreate(Path.Combine(data, "secret"));
        using (EmbeddedControlPlane.Open(Path.Combine(data, "gateway", "control"))) { }
        var file = Write("{ \"shares\": [ { \"name\": \"Bu\u0308ro\" } ] }", new UTF8Encoding(false));
        Assert.That(await CommandLine.RunAsync(["cluster", "apply", file, "--data", data], _ => null), Is.Zero);
        using var control = EmbeddedControlPlane.Open(Path.Combine(data, "gateway", "control"));
        Assert.That(SharingRecords.ReadShares((await control.ReadAsync(SharesRecord.Key, default))!)[0].Name, Is.EqualTo("B\u00FCro"));
    }

    [Test]
    public void A_password_is_the_same_from_every_shell()
    {
        Assert.That(WrittenText.ReadLine(new StringReader("\uFEFFgeheim\r\n")), Is.EqualTo("geheim"));
        Assert.That(WrittenText.ReadLine(new StringReader("")), Is.Null);
        Assert.That(() => WrittenText.ReadLine(new StringReader("g\0e\0")), Throws.TypeOf<SettingException>());
        Assert.That(() => WrittenText.ReadLine(new StringReader("f\uFFFDr")), Throws.TypeOf<SettingException>());
    }

    [TestCaseSource(nameof(Encodings))]
    public void Credentials_and_exported_clusters_are_read_alike(Encoding encoding)
    {
        var credentials = Write("gw:geheim für\r\n", encoding);
        File.SetUnixFileMode(credentials, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.That(CredentialsFile.Read(credentials).ToString(), Does.Contain("gw"));
        var cluster = new Guid("6f1f2a0e-6d6c-4a51-8f0e-3f3f6a2b7c10");
        var text = $$"""{ "format": 1, "cluster": "{{cluster}}", "values": { "exports": { "a": "ü" } } }""";
        Assert.That(ClusterDocument.Parse(ClusterFile.Read(Write(text, encoding))).Values["exports"]["a"]!.GetValue<string>(), Is.EqualTo("ü"));
    }

    [TestCase("", "cluster export")]
    [TestCase("[]", "cluster export")]
    [TestCase("{ \"format\": 1, \"format\": 1 }", "format")]
    [TestCase("{ \"format\": 1,\n \"cluster\" }", "line 2")]
    [TestCase("{ \"format\": 1, \"cluster\": 5, \"values\": {} }", "cluster export")]
    [TestCase("{ \"format\": 1, \"cluster\": null, \"values\": null }", "cluster export")]
    public void What_is_no_exported_cluster_is_refused(string text, string says) =>
        Assert.That(() => ClusterDocument.Parse(text), Throws.TypeOf<StartException>().With.Message.Contains(says));

    private string Write(string text, Encoding encoding)
    {
        var path = Path.Combine(_directory, "file.json");
        File.WriteAllText(path, text, encoding);
        return path;
    }
}
