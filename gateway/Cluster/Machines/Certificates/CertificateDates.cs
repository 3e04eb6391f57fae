using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>Judges the certificates of a machine by their dates. Any clock may be wrong: the signer's, or this one.</summary>
internal static class CertificateDates
{
    /// <summary>Short, because these certificates are not recorded: etcd would still accept them after the machine was removed.</summary>
    private static readonly TimeSpan TemporaryLife = TimeSpan.FromDays(45);

    /// <summary>Whether the machine can start with it.</summary>
    public static bool IsUsable(X509Certificate2 certificate, DateTimeOffset now) =>
        !IsEarly(certificate, now) && certificate.NotAfter.ToUniversalTime() > now.UtcDateTime.AddDays(1);

    /// <summary>Of a certificate that replaces this one for the start. The end stays, in case it is this clock that is behind.</summary>
    public static TimeSpan TemporaryLifeAfter(X509Certificate2 certificate, DateTimeOffset now) =>
        TimeSpan.FromTicks(Math.Max(TemporaryLife.Ticks, (certificate.NotAfter.ToUniversalTime() - now.UtcDateTime).Ticks));

    /// <param name="issued">The record that has the offered one.</param>
    /// <param name="now">Null for the first certificates of a machine.</param>
    public static bool IsBetter(X509Certificate2 offered, X509Certificate2 present, IssuedRecord issued, DateTimeOffset? now)
    {
        // That of an earlier node in the slot is of no use, however late it ends.
        if (LinkIdentity.TryRead(offered) != LinkIdentity.TryRead(present)) return true;
        if (now is not { } time) return offered.NotAfter >= present.NotAfter;
        if (IsEarly(offered, time) && !IsEarly(present, time)) return false;

        // A temporary one cannot be revoked, and a clock that was ahead may have given it years.
        var isTemporary = issued.Serials.All(serial => serial.Serial != present.SerialNumber);
        return offered.NotAfter >= present.NotAfter || IsUsable(offered, time) && (IsEarly(present, time) || isTemporary);
    }

    public static (DateTimeOffset Begins, DateTimeOffset Ends) TermOf(X509Certificate2 certificate) =>
        (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());

    /// <summary>Why a machine cannot start at this time by its clock, and what to do; null if it can.</summary>
    /// <param name="fixedTerms">Of the certificates that the machine cannot replace by itself.</param>
    public static string? FindTimeProblem(
        string machine, X509Certificate2 authority, IReadOnlyList<(DateTimeOffset Begins, DateTimeOffset Ends)> fixedTerms,
        DateTimeOffset now)
    {
        var (begins, ends) = TermOf(authority);
        var clock = $"the clock of this machine shows {now.UtcDateTime:yyyy-MM-dd}";
        var setting = "Set the clock (timedatectl set-ntp true), and the start continues";
        var rejoin = $"If it is right, run nasgate machine remove {machine} on another machine, and join again";
        if (now < begins) return $"{clock}, but its cluster was created later, at {begins:u}. {setting}";
        if (now >= ends)
        {
            return $"{clock}, but the cluster's certificate authority ends at {ends:u}. {setting}. "
                + $"If it is right, {MachineAuthority.EndAdvice}";
        }

        return fixedTerms.Where(term => now < term.Begins || now >= term.Ends)
            .Select(term => $"{clock}, but its certificates are valid from {term.Begins:u} to {term.Ends:u}. {setting}. {rejoin}")
            .FirstOrDefault();
    }

    private static bool IsEarly(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotBefore.ToUniversalTime() > now.UtcDateTime;
}
