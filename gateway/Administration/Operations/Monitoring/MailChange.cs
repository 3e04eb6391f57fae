using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>A change of the mail settings. Null keeps a value, and an empty user disables authentication.</summary>
/// <param name="Server">The SMTP server, with a port unless that is 587.</param>
/// <param name="From">The sender's address.</param>
/// <param name="To">The recipients, separated by commas.</param>
/// <param name="User">The user name at the SMTP server. Empty turns authentication off.</param>
internal sealed record MailChange(
    string? Server = null, string? From = null, string? To = null, string? User = null, string? Password = null, bool? StartTls = null)
{
    /// <param name="known">The stored settings; null if mail is off.</param>
    /// <returns>The new settings, with their password in clear.</returns>
    public MailSettings ApplyTo(MailSettings? known, AdminSeal seal)
    {
        known ??= this is { Server: not null, From: not null, To: not null }
            ? new MailSettings(Server, From, To)
            : throw OperationException.Invalid("mail is off, so the server, from and to are all needed");
        var next = new MailSettings(
            Server ?? known.Server, From ?? known.From, To ?? known.To, User ?? known.User, "", StartTls ?? known.StartTls);
        return next.User.Length == 0 ? next : next with { Password = Password ?? KeptPassword(known, next, seal) };
    }

    // The generated method would print the password too.
    public override string ToString() => nameof(MailChange);

    // Otherwise a caller could learn the password by naming a server of their own.
    private static string KeptPassword(MailSettings known, MailSettings next, AdminSeal seal) =>
        next.User == known.User && next.Server.Equals(known.Server, StringComparison.OrdinalIgnoreCase)
            ? seal.OpenSetting(known.Password)
            : throw new OperationException(
                ErrorCode.Invalid, "the password is required when the server or user changes", "specify the user and the password");
}
