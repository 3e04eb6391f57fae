using Gateway.Nfs.Exports;
using Gateway.Settings;

namespace Gateway.Administration.Importing;

/// <summary>A share or an export of another server, in our terms. Its directory is still that of the other server.</summary>
/// <param name="name">The name of the share, or the path of the export.</param>
internal sealed class ImportedItem(string kind, string name, string path)
{
    public const string ShareKind = "share";
    public const string ExportKind = "export";
    public const string Everyone = "*";

    public string Kind => kind;

    public string Name => name;

    /// <summary>Empty for home folders, which have no common directory there.</summary>
    public string Path { get; set; } = path;

    public ShareOptions Share { get; set; } = new() { Name = name };

    public List<ExportClientOptions> Clients { get; } = [];

    /// <summary>Why the rules of some clients are not among them.</summary>
    public List<string> LostClients { get; } = [];

    /// <summary>It has <c>fsid=0</c>, so the paths of NFS version 4 begin there.</summary>
    public bool IsNfs4Root { get; set; }

    /// <summary>Null without clients.</summary>
    public ExportProtection? Protection { get; set; }

    /// <summary>As the other server has them. Null for an export.</summary>
    public SambaPeople? People { get; set; }

    /// <summary>The user as whom all act there; null if each acts as themselves.</summary>
    public string? ForcedUser { get; set; }

    /// <summary>The most bits that new files or directories get there, with the line that says so.</summary>
    public List<(string Text, uint Mode)> Masks { get; } = [];

    /// <summary>Who may use the share here. If the three are empty, the permissions of the files decide alone.</summary>
    public List<string> Write { get; } = [];

    public List<string> Read { get; } = [];

    public List<string> Deny { get; } = [];

    /// <summary>What is different afterwards, and gives nobody more.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Restrictions that cannot be kept. With any, it is made only by force.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>Why it cannot be made at all; null if it can.</summary>
    public string? Refusal { get; set; }

    public bool HasPeople => Write.Count + Read.Count + Deny.Count > 0;

    public ExportOptions ToExport() => new() { Path = Name, Clients = Clients, Security = Protection?.Flavors, Tls = Protection?.Tls };
}
