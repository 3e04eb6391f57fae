namespace Gateway.Cluster.Extraction;

/// <summary>The result of <c>nasgate extract</c>. Scripts rely on the names of its JSON.</summary>
internal sealed class ExtractReport
{
    public const int ProblemsMax = 10_000;

    /// <summary>The id of the volume.</summary>
    public required string Volume { get; init; }

    public required string Target { get; init; }

    /// <summary>Everything that this node knew of was copied, apart from <see cref="NotCopied"/>.</summary>
    public bool Complete => ProblemCount == 0 && !JournalDamaged;

    /// <summary>The time of the last change in the extracted state.</summary>
    public DateTimeOffset LastChange { get; init; }

    public ulong AppliedEntry { get; init; }

    public ulong LastEntry { get; init; }

    /// <summary>Changes after <see cref="LastChange"/> were lost from this node's journal, or may have been.</summary>
    public bool JournalDamaged { get; init; }

    public long Directories { get; set; }

    /// <summary>Complete files. Each counts once, however many names it has.</summary>
    public long Files { get; set; }

    public long SymbolicLinks { get; set; }

    /// <summary>Second and later names.</summary>
    public long HardLinks { get; set; }

    /// <summary>File content that was written, without holes.</summary>
    public long Bytes { get; set; }

    public Omissions NotCopied { get; } = new();

    public List<string> Warnings { get; } = [];

    public long ProblemCount { get; private set; }

    /// <summary>The first <see cref="ProblemsMax"/> of them.</summary>
    public List<ExtractProblem> Problems { get; } = [];

    public void Add(ExtractProblem problem)
    {
        if (++ProblemCount <= ProblemsMax) Problems.Add(problem);
    }
}

/// <summary>A name that was not copied, or a file that lacks content.</summary>
/// <param name="Path">In the volume.</param>
/// <param name="SavedAs">The name of the incomplete file in its directory; null if nothing was saved.</param>
internal sealed record ExtractProblem(string Path, string Reason, string? SavedAs = null, MissingContent? Missing = null);

/// <summary>Counts of what is never carried over, or not by this user.</summary>
internal sealed class Omissions
{
    /// <summary>Files and directories with POSIX or Windows ACLs.</summary>
    public long Acls { get; set; }

    public long Streams { get; set; }

    /// <summary>Files and directories that have any.</summary>
    public long ExtendedAttributes { get; set; }

    /// <summary>Devices, sockets and FIFOs.</summary>
    public long SpecialFiles { get; set; }

    /// <summary>Files and directories whose owner or group could not be set.</summary>
    public long Owners { get; set; }

    /// <summary>Files whose content was left out of the backup.</summary>
    public long LeftOutFiles { get; set; }

    /// <summary>Of the whole volume.</summary>
    public long Snapshots { get; set; }
}
