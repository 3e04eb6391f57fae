using Gateway.Machines;
using Gateway.Machines.Members;

namespace Gateway.Alerts;

/// <summary>Restates the alerts about nodes and gateways in terms of their machines.</summary>
internal static class MachineAlerts
{
    /// <summary>A machine that is offline gets one alert, instead of one for its gateway and one for each volume.</summary>
    public static IEnumerable<Alert> Restate(IEnumerable<Alert> alerts, MachineSurvey survey)
    {
        var view = survey.View;
        var offline = view.Machines
            .Where(machine => machine.State != MachineState.Joining && !view.Online.Contains(machine.Name) && !survey.IsUp(machine))
            .ToList();
        foreach (var alert in alerts)
        {
            var machine = alert.Rule == AlertRule.Unreachable.Name ? view.Find(alert.Subject)
                : alert.Rule == AlertRule.NodeAway.Name ? view.MachineOf(alert.Subject.Split('/')[^1])
                : null;
            if (machine is null) yield return alert;
            else if (!offline.Contains(machine)) yield return alert with { Advice = Advise(machine, "Check machine", survey) };
        }

        foreach (var machine in offline)
            yield return AlertRule.Unreachable.Raise(machine.Name, $"Machine {machine.Name} is offline", Advise(machine, "Start", survey));
        foreach (var (machine, place) in view.Twins)
        {
            yield return AlertRule.MachineCopied.Raise(
                machine, $"A copy of machine {machine} is running",
                $"It was seen {place}. It neither votes nor serves, but has the same IP address. Switch it off.");
        }

        foreach (var (machine, cause) in survey.Etcd.Faults.Where(fault => view.Online.Contains(fault.Key)))
        {
            yield return AlertRule.EtcdMemberFails.Raise(
                machine, $"etcd does not work on machine {machine}", $"{machine} reports: {PlainText.Of(cause)}");
        }
    }

    private static string Advise(MachineRecord machine, string verb, MachineSurvey survey)
    {
        var risk = new MachineTolerance(survey).Failures == 0 ? "The cluster cannot tolerate another failure. " : "";
        return risk + (machine.State == MachineState.Leaving ? $"{machine.Name} is being removed; see nasgate machine list."
            : machine.Maintenance ? $"{machine.Name} is in maintenance."
            : $"{verb} {machine.Name}, or remove it: nasgate machine remove {machine.Name}");
    }
}
