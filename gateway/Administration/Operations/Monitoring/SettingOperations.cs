using System.Net.Mail;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Network.Sockets;
using Gateway.Replication.Control;
using Gateway.Telemetry.Audit;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>Checks and stores the settings of the cluster. Secrets are sealed, and never returned.</summary>
internal sealed class SettingOperations(GatewayParts gateway)
{
    private AdminSeal Seal => new(gateway.Secret);

    public Task ReplaceMailAsync(MailSettings mail, CancellationToken cancellation)
    {
        RequireServer(mail.Server);
        var addresses = mail.To.Split(',').Append(mail.From);
        if (addresses.FirstOrDefault(one => one.Any(char.IsControl) || !MailAddress.TryCreate(one, out _)) is { } wrong)
            throw OperationException.Invalid($"'{wrong}' is not a valid mail address");
        if (mail is { StartTls: false, User.Length: > 0 }) throw OperationException.Invalid("a password is only sent after STARTTLS");

        return ChangeAsync(known => known with { Mail = mail with { Password = Seal.SealSetting(mail.Password) } }, cancellation);
    }

    public async Task ChangeMailAsync(MailChange change, CancellationToken cancellation) =>
        await ReplaceMailAsync(change.ApplyTo((await gateway.Administration.ReadAsync(cancellation)).Mail, Seal), cancellation);

    /// <param name="format">Null lets the host of the URL decide.</param>
    public Task SetWebhookAsync(string url, WebhookFormat? format, CancellationToken cancellation) =>
        Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https"
            ? ChangeAsync(known => known with { Webhook = Seal.SealSetting(url), WebhookFormat = format }, cancellation)
            : throw OperationException.Invalid("a webhook must be an http or https URL");

    /// <summary>Null if there is none.</summary>
    public Uri? OpenWebhook(AdministrationRecord known) => known.Webhook is null ? null : new Uri(Seal.OpenSetting(known.Webhook));

    public Task ReplaceSyslogAsync(SyslogTarget target, CancellationToken cancellation)
    {
        var whole = new SyslogChange(target.Server, target.Authority, target.Certificate, target.Key);
        return ChangeAsync(known => known with { Syslog = whole.ApplyTo(null, Seal) }, cancellation);
    }

    /// <returns>The new setting, without its key.</returns>
    public async Task<SyslogTarget> ChangeSyslogAsync(SyslogChange change, CancellationToken cancellation)
    {
        SyslogTarget result = null!;
        await ChangeAsync(known => known with { Syslog = result = change.ApplyTo(known.Syslog, Seal) }, cancellation);
        return result with { Key = null };
    }

    public Task SetAuditReadsAsync(bool isOn, CancellationToken cancellation) =>
        ChangeAsync(known => known with { AuditsReads = isOn }, cancellation);

    /// <param name="silenceSeconds">Null keeps the present value.</param>
    /// <exception cref="OperationException">The silence is out of range, or a gateway is too old.</exception>
    public async Task SetNfs4Async(bool isOn, long? silenceSeconds, CancellationToken cancellation)
    {
        if (silenceSeconds is { } seconds && Nfs4Record.FindMistake(seconds) is { } mistake) throw OperationException.Invalid(mistake);
        if (isOn)
        {
            await gateway.Formats.RequireAsync(Nfs4Record.Need, cancellation);
            await gateway.Formats.RaiseAsync(gateway.Control, Nfs4Record.Need, cancellation);
        }

        await gateway.Nfs4.SetAsync(isOn, silenceSeconds, cancellation);
    }

    /// <param name="name">mail, webhook or syslog.</param>
    public Task RemoveAsync(string name, CancellationToken cancellation) => ChangeAsync(
        known => name switch
        {
            "mail" => known with { Mail = null },
            "webhook" => known with { Webhook = null, WebhookFormat = null },
            "syslog" => known with { Syslog = null },
            _ => throw OperationException.NotFound("setting", name),
        },
        cancellation);

    /// <exception cref="OperationException">It is neither a host nor host:port.</exception>
    public static void RequireServer(string server)
    {
        if (!HostPort.TryParse(server, portMissing: 1, out _))
            throw OperationException.Invalid($"'{server}' is not a valid host or host:port");
    }

    /// <summary>Whether volumes with an address of their own are moved by load.</summary>
    public async Task<bool> IsBalancingAsync(CancellationToken cancellation) =>
        BalanceRecord.Read(await gateway.Control.ReadAsync(BalanceRecord.Key, cancellation)).On;

    public async Task SetBalanceAsync(bool isOn, CancellationToken cancellation)
    {
        ControlValue? read;
        do read = await gateway.Control.ReadAsync(BalanceRecord.Key, cancellation);
        while (!await (BalanceRecord.Read(read) with { On = isOn }).TryReplaceAsync(gateway.Control, read, cancellation));
    }

    private Task ChangeAsync(Func<AdministrationRecord, AdministrationRecord> change, CancellationToken cancellation) =>
        gateway.Administration.ChangeAsync(change, cancellation);
}
