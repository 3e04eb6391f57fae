namespace Gateway.Cluster.Alerts;

/// <summary>A kind of alert. Those of <c>container/alerts.yml</c> have the same names and times.</summary>
/// <param name="For">How long it must last before notifications are sent.</param>
/// <param name="IsSeenByAll">Every gateway detects it, so only one of them sends notifications.</param>
internal sealed record AlertRule(string Name, Severity Severity, TimeSpan For, bool IsSeenByAll = false)
{
    public static readonly AlertRule NobodyServes = new(nameof(NobodyServes), Severity.Critical, TimeSpan.FromSeconds(10), true);
    public static readonly AlertRule MachineCopied = new(nameof(MachineCopied), Severity.Critical, TimeSpan.Zero, true);
    public static readonly AlertRule TwoHistories = new(nameof(TwoHistories), Severity.Critical, TimeSpan.Zero, true);
    public static readonly AlertRule WritesBlocked = new(nameof(WritesBlocked), Severity.Critical, TimeSpan.FromSeconds(30));
    public static readonly AlertRule ContentUnreadable = new(nameof(ContentUnreadable), Severity.Critical, TimeSpan.FromMinutes(1));
    public static readonly AlertRule DiskFails = new(nameof(DiskFails), Severity.Warning, TimeSpan.FromSeconds(30), true);
    public static readonly AlertRule NodeAway = new(nameof(NodeAway), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule EtcdHasNoLeader = new(nameof(EtcdHasNoLeader), Severity.Warning, TimeSpan.FromMinutes(1), true);
    public static readonly AlertRule EtcdRefusesWrites = new(nameof(EtcdRefusesWrites), Severity.Warning, TimeSpan.Zero, true);
    public static readonly AlertRule EtcdMemberFails = new(nameof(EtcdMemberFails), Severity.Warning, TimeSpan.FromMinutes(1), true);
    public static readonly AlertRule Unreachable = new(nameof(Unreachable), Severity.Warning, TimeSpan.FromMinutes(1), true);
    public static readonly AlertRule OwnerSilent = new(nameof(OwnerSilent), Severity.Warning, TimeSpan.FromMinutes(1));
    public static readonly AlertRule LinkCut = new(nameof(LinkCut), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule Damage = new(nameof(Damage), Severity.Warning, TimeSpan.Zero);
    public static readonly AlertRule RowsDamaged = new(nameof(RowsDamaged), Severity.Warning, TimeSpan.Zero);
    public static readonly AlertRule LittleRoom = new(nameof(LittleRoom), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule WriterRefused = new(nameof(WriterRefused), Severity.Warning, TimeSpan.Zero);
    public static readonly AlertRule Owed = new(nameof(Owed), Severity.Warning, TimeSpan.FromHours(1));
    public static readonly AlertRule ScrubOverdue = new(nameof(ScrubOverdue), Severity.Warning, TimeSpan.FromHours(1));
    public static readonly AlertRule DirectoryMissing = new(nameof(DirectoryMissing), Severity.Warning, TimeSpan.FromMinutes(1));
    public static readonly AlertRule AddressNotHeld = new(nameof(AddressNotHeld), Severity.Warning, TimeSpan.FromMinutes(1));
    public static readonly AlertRule ClientNameInUse = new(nameof(ClientNameInUse), Severity.Warning, TimeSpan.Zero);
    public static readonly AlertRule CertificateEnds = new(nameof(CertificateEnds), Severity.Warning, TimeSpan.Zero);
    public static readonly AlertRule AuditNotShipped = new(nameof(AuditNotShipped), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule TicketsRefused = new(nameof(TicketsRefused), Severity.Warning, TimeSpan.FromMinutes(1));
    public static readonly AlertRule DomainUnreachable = new(nameof(DomainUnreachable), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule KeysNotRotated = new(nameof(KeysNotRotated), Severity.Warning, TimeSpan.FromHours(1), true);
    public static readonly AlertRule BackgroundWorkFails = new(nameof(BackgroundWorkFails), Severity.Warning, TimeSpan.FromMinutes(5));
    public static readonly AlertRule BackupLate = new(nameof(BackupLate), Severity.Warning, TimeSpan.FromMinutes(2));
    public static readonly AlertRule BackupFails = new(nameof(BackupFails), Severity.Warning, TimeSpan.FromMinutes(1));
    public static readonly AlertRule Rehearsal = new(nameof(Rehearsal), Severity.Warning, TimeSpan.Zero, true);
    public static readonly AlertRule LittleMemory = new(nameof(LittleMemory), Severity.Notice, TimeSpan.Zero);
    public static readonly AlertRule HistoryShortened = new(nameof(HistoryShortened), Severity.Notice, TimeSpan.Zero);
    public static readonly AlertRule ClockWentBack = new(nameof(ClockWentBack), Severity.Notice, TimeSpan.Zero);
    public static readonly AlertRule OverQuota = new(nameof(OverQuota), Severity.Notice, TimeSpan.Zero);

    /// <summary>Most severe first.</summary>
    public static readonly AlertRule[] All =
    [
        NobodyServes, MachineCopied, TwoHistories, WritesBlocked, ContentUnreadable, DiskFails, NodeAway, EtcdHasNoLeader,
        EtcdRefusesWrites, EtcdMemberFails, Unreachable, OwnerSilent, LinkCut, Damage, RowsDamaged, WriterRefused, LittleRoom, BackupLate,
        BackupFails, Rehearsal, DirectoryMissing, Owed, ScrubOverdue, LittleMemory, AddressNotHeld, TicketsRefused, DomainUnreachable,
        KeysNotRotated, CertificateEnds, AuditNotShipped, BackgroundWorkFails, ClientNameInUse, HistoryShortened, ClockWentBack, OverQuota,
    ];

    /// <summary>The index of an alert's rule in <see cref="All"/>.</summary>
    public static int RankOf(Alert alert) => Array.FindIndex(All, rule => rule.Name == alert.Rule);

    public static AlertRule Of(Alert alert) => All[RankOf(alert)];

    public Alert Raise(string subject, string summary, string advice) => new(Name, subject, Severity, summary, advice);
}
