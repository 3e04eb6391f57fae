using System.ComponentModel;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Gateway.Settings;

/// <summary>A structured section of the configuration file, such as <c>exports</c>.</summary>
/// <remarks>
/// The whole section is checked before it is bound to objects. The library that binds it ignores some of the values that it cannot use. For
/// the others, its errors say neither where the value is nor what would be right.
/// </remarks>
internal static partial class SettingSection
{
    /// <summary>Null when the file does not have the section. Unlike for the library, an empty list is a section too.</summary>
    public static IConfigurationSection? Find(IConfiguration? file, string name) =>
        file?.GetChildren().FirstOrDefault(section => section.Key.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <exception cref="SettingException">A value has the wrong form, or a name is unknown. The message says where.</exception>
    public static IReadOnlyList<T> ReadList<T>(IConfigurationSection section)
    {
        Check(section, typeof(IReadOnlyList<T>));
        return section.Get<List<T>>() ?? [];
    }

    private static void Check(IConfigurationSection section, Type type)
    {
        var values = section.GetChildren().ToList();
        if (type.IsGenericType) CheckList(section, values, type.GenericTypeArguments[0]);
        else if (type.IsClass && type != typeof(string)) CheckObject(section, values, type);
        else if (values.Count > 0) throw Wrong(section, "this is not a single value");
        else if (!IsValue(section.Value, type)) throw Wrong(section, $"'{section.Value}' is not {Expected(type)}");
    }

    private static void CheckList(IConfigurationSection section, List<IConfigurationSection> values, Type type)
    {
        if (!string.IsNullOrEmpty(section.Value) || values.Exists(value => !value.Key.All(char.IsAsciiDigit)))
            throw Wrong(section, "this is not a list, [ … ]");

        foreach (var value in values) Check(value, type);
    }

    private static void CheckObject(IConfigurationSection section, List<IConfigurationSection> values, Type type)
    {
        if (!string.IsNullOrEmpty(section.Value)) throw Wrong(section, $"'{section.Value}' is not an object: {{ … }}");

        var known = type.GetProperties(BindingFlags.Instance | BindingFlags.Public);
        foreach (var value in values)
        {
            var property = known.FirstOrDefault(property => property.Name.Equals(value.Key, StringComparison.OrdinalIgnoreCase));
            if (property is null)
            {
                var names = string.Join(", ", known.Select(one => Camel(one.Name)));
                throw Wrong(value, $"unknown setting; the valid ones are {names}");
            }

            Check(value, Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType);
        }
    }

    private static bool IsValue(string? text, Type type)
    {
        if (type == typeof(string)) return true;
        try
        {
            var value = TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text ?? "");
            return value is not null && (!type.IsEnum || Enum.IsDefined(type, value));
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            return false;
        }
    }

    private static string Expected(Type type) => type == typeof(bool) ? "true or false"
        : type.IsEnum ? string.Join(", ", Enum.GetNames(type)[..^1]) + " or " + Enum.GetNames(type)[^1]
        : $"a whole number from 0 to {uint.MaxValue}";

    private static SettingException Wrong(IConfigurationSection section, string problem) =>
        new($"\"{Position().Replace(section.Path, "[$1]").Replace(':', '.')}\" in the configuration file: {problem}");

    private static string Camel(string name) => char.ToLowerInvariant(name[0]) + name[1..];

    [GeneratedRegex(":([0-9]+)", RegexOptions.CultureInvariant)]
    private static partial Regex Position();
}
