using Gateway.Nfs.Exports;
using Microsoft.Extensions.Configuration;

namespace Gateway.Settings;

/// <summary>The <c>exports</c> section of the configuration file.</summary>
internal static class ExportSettings
{
    private const string Section = "exports";

    /// <summary>The exports of the section, or the volume's default export when there is no section.</summary>
    /// <param name="file">The configuration file.</param>
    /// <param name="volume">The volume of exports that name none.</param>
    /// <exception cref="SettingException">A value has the wrong form, a name is unknown, or the exports contradict each other.</exception>
    public static IReadOnlyList<ExportOptions> Read(IConfiguration? file, string volume)
    {
        if (SettingSection.Find(file, Section) is not { } section) return [ExportOptions.Default(volume)];

        try
        {
            // The library would bind an empty value as the default, which is the weakest.
            if (section.GetChildren().Any(export => SettingSection.Find(export, "security")?.GetChildren().Any() == false))
                throw new ExportException($"\"security\" must be a list with at least one of {ExportProtection.FlavorNames}.");

            List<ExportOptions> named =
            [
                .. SettingSection.ReadList<ExportOptions>(section).Select(export => export with
                {
                    Volume = export.Volume.Length == 0 ? volume : export.Volume,
                    Clients = [.. export.Clients.SelectMany(ExportClientText.Read)],
                }),
            ];

            // The volume need not exist yet.
            if (named.Select(export => VolumeName.Problem(export.Volume)).FirstOrDefault(problem => problem is not null) is { } wrong)
                throw new ExportException(wrong);

            ExportTable.Check(named, _ => true);
            return named;
        }
        catch (ExportException error)
        {
            throw new SettingException($"\"{Section}\" in the configuration file: {error.Message}");
        }
    }
}
