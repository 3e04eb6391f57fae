using System.Net.Mail;
using Gateway.Admin;
using Gateway.Cluster;
using Gateway.Sockets;

namespace Gateway.Api.Resources;

/// <summary>Checks and stores the mail setting.</summary>
internal static class MailSetting
{
    public static Task ReplaceAsync(ApiCall call, MailSettings mail)
    {
        RequireServer(mail.Server);
        var addresses = mail.To.Split(',').Append(mail.From);
        if (addresses.FirstOrDefault(one => one.Any(char.IsControl) || !MailAddress.TryCreate(one, out _)) is { } wrong)
            throw ApiException.Invalid($"'{wrong}' is not a valid mail address");
        if (mail is { StartTls: false, User.Length: > 0 }) throw ApiException.Invalid("a password is only sent after STARTTLS");

        return call.ChangeAsync(known => known with
        {
            Mail = mail with { Password = new AdminSeal(call.Gateway.Secret).SealSetting(mail.Password) },
        });
    }

    private static void RequireServer(string server)
    {
        if (!HostPort.TryParse(server, portMissing: 1, out _)) throw ApiException.Invalid($"'{server}' is not a valid host or host:port");
    }
}
